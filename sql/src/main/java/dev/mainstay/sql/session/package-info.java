/// SQL sessions: settings, transaction blocks, prepared statements and portals. The package knows
/// no network; results go to a [SessionClient]. A session belongs to one thread, and other threads
/// only cancel, terminate or inspect it. Start at [Session], then read [PortalRunner] and
/// `command.StatementDispatcher`.
///
/// - Entry points: [Sessions], [ConnectionSlots], [Session], [SessionClient], [Login],
///   [StatementDescription], [ResultColumn], [BoundArguments], [FunctionCallMessage],
///   [ReplicationCommands].
/// - The node's own statements: [InternalSession], [DiscardingClient].
/// - Seams to the packages above: [Engine] for the parser, planner, executor and views, and
///   [Dispatcher] for starting a statement.
/// - Compiling a statement: [StatementSource], [StatementCompiler], [TableFromQuery],
///   [UtilityColumns], [CompiledStatement], [NamedStatements].
/// - Running a statement: [Portal], [Portals], [PortalRunner], [PortalRows], [MaterializedRows],
///   [OpenQuery], [SuspendedQuery], [QueryCatalog], [RunningStatement], [CommandTag].
/// - Session state: [SessionContext], [SessionIdentity], [SettingHooks], [SessionEnv],
///   [SessionClock], [SeededRandom], [SessionRole], [SessionStartup], [SearchPath],
///   [StatementCatalog], [SessionNames], [StatementNames], [ReadMode], [SessionAsOf],
///   [TemporarySchema].
/// - What built-in functions ask of a session: [SessionBackend], [HeldAdvisoryLocks],
///   [ListenState], [SessionLargeObjects], [SessionCursorPositions], [SessionSlots], [AlterNode].
/// - Transactions: [TransactionBlock], [TransactionModes], [SessionCommits], [Savepoint],
///   [CommitWait], [LostCommitReport], [StatementAttempt], [AnnouncedSwaps].
/// - Interrupts: [Cancellation], [InterruptScope], [TransactionTimeout], [SessionWatchdog],
///   [SnapshotEviction], [LsnSamples].
/// - Requests to other members: [MemberRows], [SessionSignals], [SubscriptionSignals],
///   [LoadedKeySignals], [OpenSnapshots].
/// - What sessions record for monitoring: [SessionActivity], [StatementTimes], [DatabaseCounters],
///   [NodeStatistics], [SubscriptionStatus], [AuditedChange].
/// - The journal: [SessionLog], [StatementLog], [PlanLog], [LockWaitLog], [ParameterTexts].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.session;

import org.jspecify.annotations.NullMarked;
