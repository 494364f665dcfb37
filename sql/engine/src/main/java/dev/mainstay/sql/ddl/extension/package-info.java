/// CREATE EXTENSION and ALTER EXTENSION.
///
/// - [ExtensionDdl] looks extensions up, and installs those that are built in.
/// - [ExtensionInstaller] installs and updates those that come as files, through [ScriptRunner].
/// - [MemberDdl] adds and removes members, and [ExtensionMove] is SET SCHEMA.
@NullMarked
package dev.mainstay.sql.ddl.extension;

import org.jspecify.annotations.NullMarked;
