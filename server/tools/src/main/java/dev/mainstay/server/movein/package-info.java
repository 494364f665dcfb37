/// `mainstay move-in`: moves a database from a running PostgreSQL (the *source*) into a cluster
/// (the *target*). It is a client of both, and runs in the command's process. Start at [MoveIn].
///
/// - Talking to the servers: [ServerAddress], [PasswordFile], [SqlConnection], [ClientProgram],
///   [MoveInFailure].
/// - What is moved: [SourceTable], [SourceLocale], [SchemaStep], [SchemaDump], [VersionSettings].
/// - The rules beside the schema: [RuleCopy], [Rule], [RuleReader], [ServerSettings],
///   [PrivilegeComparison], [LoginComparison].
/// - What cannot be moved: [Findings], [SourceChecks], [MissingCalls], [ValueChecks], [SchemaLoad].
/// - Rows: [Publications], [Replication], [MoveState], [MoveLock].
/// - The cut-over: [CutOver], [WritePause], [SourceAccess], [SchemaVersion], [SequenceCopy].
/// - Comparing the tables: [Checksums], [LiveComparison], [SourceSnapshot], [SubscriptionPause].
///
/// At most one side takes writes: the target is read-only until the cut-over, and the source is
/// closed from then on. The command keeps no file, so it can be interrupted anywhere and run again.
@NullMarked
package dev.mainstay.server.movein;

import org.jspecify.annotations.NullMarked;
