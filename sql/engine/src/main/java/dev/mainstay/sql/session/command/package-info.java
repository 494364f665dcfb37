/// Starts the statements of a session, and runs the utility statements, like PostgreSQL's
/// `ProcessUtility`. Start at [StatementDispatcher].
///
/// - Utility statements: [TransactionCommands], [SettingCommands], [PreparedCommands],
///   [CursorCommands], [CursorMove], [ExplainCommand], [LockCommand], [WaitCommand],
///   [MaintenanceCommands], [SessionPhases].
/// - COPY: [CopyCommand], [CopyProgress], [EmptyTableLoad].
/// - Calling routines: [DoCommand], [SessionRoutineHost], [RoutineSessionState], [BodyLocations].
@NullMarked
package dev.mainstay.sql.session.command;

import org.jspecify.annotations.NullMarked;
