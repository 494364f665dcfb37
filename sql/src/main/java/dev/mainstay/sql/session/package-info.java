/// SQL sessions: settings, transaction blocks, prepared statements, portals and utility statements.
/// The package knows no network; results go to a [SessionClient]. A session belongs to one thread,
/// and other threads only cancel, terminate or inspect it. Start at [Session], then read
/// [PortalRunner] and [StatementDispatcher].
///
/// - Entry points: [Sessions], [ConnectionSlots], [Session], [SessionClient], [Login], and
///   [Engine], the seam to the parser, planner and executor.
/// - The path of a statement: [StatementSource], [StatementCompiler], [TableFromQuery],
///   [CompiledStatement], [NamedStatements], [Portal], [Portals], [PortalRunner], [OpenQuery],
///   [QueryCatalog], [PortalRows], [CursorMove], [StoredRows], [StatementDispatcher],
///   [RunningStatement], [CommandTag], [FunctionCallMessage].
/// - Utility statements: the classes named `…Command` and `…Commands`, [EmptyTableLoad],
///   [AlterNode].
/// - Session state: [SessionContext], [SessionState], [SessionEnv], [SeededRandom], [SessionRole],
///   [InitialSettings], [SearchPath], [StatementCatalog], [ReadMode], [SessionAsOf],
///   [TemporarySchema], [HeldAdvisoryLocks], [StatementNames], [SessionLargeObjects],
///   [SessionCursorPositions].
/// - Transactions: [TransactionBlock], [Savepoint], [SessionPhases], [CommitWait],
///   [LostCommitReport], [StatementAttempt], [AnnouncedSwaps], [LoadedKeySignals].
/// - Calling functions: [SessionRoutineHost], [RoutineSessionState], [SuspendedQuery],
///   [BodyLocations].
/// - LISTEN and NOTIFY: [ListenState], [NotificationBroadcast], [NotificationHub],
///   [NotificationQueue].
/// - Replication: [ReplicationCommands], [SessionSlots].
/// - Subscriptions: [SubscriptionSession], [SubscriptionChanges], [SubscriptionClient],
///   [SubscriptionStatus], [SubscriptionSignals].
/// - Interrupts: [Cancellation], [InterruptScope], [SessionSignals], [SessionWatchdog],
///   [SnapshotEviction], [LsnTimeline].
/// - Monitoring: [SessionViews], [OpenSnapshots], [ProgressViews], [LockView], [JobView],
///   [SessionActivity], [StatementTimes], [DatabaseCounters], [CopyProgress], [MemberRows],
///   [AuditedChange].
@NullMarked
package dev.mainstay.sql.session;

import org.jspecify.annotations.NullMarked;
