/// The state of SQL sessions: settings, transaction blocks and portals. The package knows no
/// network; results go to a `client.SessionClient`. A session belongs to one thread, and other
/// threads only cancel, terminate or inspect it. Start at [Session], then read [PortalRunner] and
/// `command.StatementDispatcher`.
///
/// - Entry points: [Sessions], [ConnectionSlots], [Session], [FunctionCallMessage],
///   [ReplicationCommands].
/// - Seams to the packages above: [Engine] for the parser, planner, executor and services, and
///   [Dispatcher] for starting a statement.
/// - Running a statement: [StatementCompiler], [Portal], [Portals], [PortalRunner], [PortalRows],
///   [MaterializedRows], [OpenQuery], [SuspendedQuery], [QueryCatalog], [RunningStatement].
/// - Session state: [SessionContext], [SessionIdentity], [SettingHooks], [SessionEnv],
///   [SeededRandom], [SessionRole], [SearchPath], [StatementCatalog], [SessionNames],
///   [StatementNames], [ReadMode], [SessionAsOf], [TemporarySchema], [SessionActivity].
/// - State that built-in functions use: [SessionBackend], [HeldAdvisoryLocks], [ListenState],
///   [SessionSlots]. [MemberRows] encodes answers to other members.
/// - Transactions: [TransactionBlock], [TransactionModes], [SessionCommits], [Savepoint],
///   [CommitWait], [LostCommitReport], [StatementAttempt], [AnnouncedSwaps].
/// - Interrupts: [Cancellation], [InterruptScope], [TransactionTimeout], [SessionWatchdog],
///   [SnapshotEviction], [LsnSamples].
/// - The journal: [SessionLog], [StatementLog], [PlanLog], [LockWaitLog], [ParameterTexts].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.session;

import org.jspecify.annotations.NullMarked;
