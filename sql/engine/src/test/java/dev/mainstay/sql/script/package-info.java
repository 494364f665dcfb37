/// The format of SQL test scripts, a player for them, and the recorder of PostgreSQL's answers.
///
/// `bin/record-answers` runs [Recorder] from its source, so this package uses only the JDK.
package dev.mainstay.sql.script;
