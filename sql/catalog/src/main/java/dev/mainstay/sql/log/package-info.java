/// The lines about sessions in PostgreSQL's server log format, as `elog.c` writes them.
///
/// `session.SessionLog` decides what to log and makes a [LogEntry], from which [Secrets] removes
/// passwords and the values of all but [HarmlessSettings]. [ServerLog] formats the entry behind a
/// [LogPrefix], and passes a [LogRecord] to the server, which owns the journal.
@NullMarked
package dev.mainstay.sql.log;

import org.jspecify.annotations.NullMarked;
