package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Compact;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.ExpireLease;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.GrantLease;
import dev.mainstay.statemachine.command.Command.Ingest;
import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.Command.NodeStart;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.RaiseOutcomeFloor;
import dev.mainstay.statemachine.command.Command.RevokeLease;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Unstage;
import dev.mainstay.statemachine.command.Command.VoidTxn;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.Verdict.Done;
import dev.mainstay.statemachine.command.Verdict.Expired;
import dev.mainstay.statemachine.command.Verdict.Failed;
import dev.mainstay.statemachine.command.Verdict.Failure;
import dev.mainstay.statemachine.command.Verdict.Postponed;
import dev.mainstay.statemachine.command.Verdict.Started;
import dev.mainstay.statemachine.command.Verdict.Voided;
import dev.mainstay.statemachine.command.VerdictCodec;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import dev.mainstay.statemachine.mvcc.CorrectedClock;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.IntentOverlay;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies the commands of log entries, one entry at a time. Apply thread only.
///
/// - A verdict depends only on the stored state and the entry. The caches ([RecentChanges],
///   [Outcomes], [VersionCache]) only save reads.
/// - A verdict other than Committed leaves all keys unchanged, because every check of a transaction
///   precedes its first write.
/// - Nothing takes effect before [#settle]. After an exception, [#discard] restores the previous
///   state.
public final class Transition {

    private final AscendingReads rows;
    private final StateReader stored;
    private final VersionCache versions;
    private final RecentChanges recent;
    private final Outcomes outcomes;
    private final StagedParts staged;
    private final Commits commits;
    private final Fence fence;

    /// The transactions whose intents are visible and unfolded in the stored state.
    private List<IntentSet> committed = List.of();

    /// The stored jumps, and those after the entry being applied.
    private ClockJumps jumps;

    private ClockJumps draftedJumps;

    /// `rows` must always show the newest state.
    public Transition(ByteReader rows) {
        this.rows = new AscendingReads(rows);
        stored = new StateReader(new IntentOverlay(this.rows, () -> committed));
        versions = new VersionCache(stored, rows.bypassesCaches());
        recent = new RecentChanges(rows, RecentChanges.BYTES_MAX);
        outcomes = new Outcomes(rows);
        staged = new StagedParts(rows);
        commits = new Commits(recent, staged, outcomes);
        fence = new Fence(new StateReader(rows));
        jumps = ClockJumps.read(rows);
        draftedJumps = jumps;
    }

    /// The transactions whose clients wait on this member, and the budget for all their answers.
    private record Waiters(Predicate<TxnId> isAwaited, AnswerBudget room) {}

    /// An entry's log position and the leader's timestamp.
    ///
    /// @param commandsMax how many of the entry's commands are executed; a member executes all
    public record Header(long index, long term, long leaderMicros, int commandsMax) {
        public Header(long index, long term, long leaderMicros) {
            this(index, term, leaderMicros, Integer.MAX_VALUE);
        }

        public Header withCommandsMax(int count) {
            return new Header(index, term, leaderMicros, count);
        }
    }

    /// Applies the entry's commands to the state that `before` describes, and puts the writes into
    /// `batch`.
    public AppliedEntry apply(
            StateMetadata before,
            Header header,
            List<ByteBuffer> commands,
            Predicate<TxnId> isAwaited,
            ByteBatch batch) {
        var entry = decode(commands);
        if (fence.blocks(entry, before)) {
            return Fence.skip(entry, before, header);
        }
        draftedJumps = jumps.after(before.position().micros(), header.leaderMicros);
        if (!draftedJumps.equals(jumps)) {
            batch.put(ColumnFamily.META, MetaRows.clockJumps(), draftedJumps.encode());
        }
        committed = before.large().committed();
        var intents = new IntentDrafts(rows, before.large(), batch);
        var draft = new Draft(stored, versions, intents, before, header.leaderMicros, batch);
        var results = new CommandResult[commands.size()];
        var waiters = new Waiters(isAwaited, AnswerBudget.ofEntry());

        var schedule = new IntentSchedule(entry, stored);
        for (int i : Arrays.copyOf(schedule.order(), Math.min(entry.size(), header.commandsMax))) {
            var decoded = entry.get(i);
            // Parts advance the LSN only at their commit. Otherwise they could evict the changes
            // that the commit is validated against.
            boolean isPart = decoded instanceof Stage || decoded instanceof StageIntents;
            int bytes = isPart ? 0 : commands.get(i).remaining();
            // Nobody reads loaded rows, so they must not evict those changes either.
            bytes -= decoded instanceof Ingest ingest ? ingest.rows().bytes() : 0;
            draft.beginCommand(bytes, entry.size() == 1);
            results[i] =
                    decide(
                            decoded,
                            header.term,
                            draft,
                            waiters,
                            !schedule.admits(decoded, intents));
            draft.endCommand();
        }
        outcomes.finish(draft.revision(), header.index, batch);
        noteCorrectedClock(before.position(), header.leaderMicros, draft.revision(), batch);
        return new AppliedEntry(
                Arrays.asList(results),
                draft.revised(),
                draft.finish(header.index, header.term),
                draft.changesSettings(),
                draft.changesDefinitions(),
                draft.commitsIntents(),
                draft.leaseChanges());
    }

    private void noteCorrectedClock(
            Position before, long timestamp, long revision, ByteBatch batch) {
        if (CorrectedClock.isFarBehind(timestamp, before.micros())) {
            var known = CorrectedClock.read(rows);
            var clock = known.after(before.micros(), timestamp);
            if (!clock.equals(known)) {
                clock.write(revision > before.revision(), batch);
            }
        }
    }

    private static List<Command> decode(List<ByteBuffer> commands) {
        var decoded = new ArrayList<Command>(commands.size());
        for (var command : commands) {
            decoded.add(CommandCodec.decode(command));
        }
        return decoded;
    }

    /// Updates the caches after the batch was written.
    public void settle(AppliedEntry applied) {
        recent.add(applied.revised(), applied.metadata().recentBound());
        jumps = draftedJumps;
        versions.settle();
        if (applied.commitsIntents()) {
            versions.clear();
        }
        outcomes.settle();
        if (applied.changesSettings()) {
            fence.reload();
        }
    }

    /// Drops the pending cache updates, because the batch was not written.
    public void discard() {
        draftedJumps = jumps;
        versions.discard();
        outcomes.discard();
    }

    /// Deletes the staged parts of transactions that never committed.
    public void forgetParts(long outcomeFloor, ByteBatch batch) {
        staged.forgetOld(outcomeFloor, batch);
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    /// Returns the number of keys cached by [RecentChanges].
    public int recentKeys() {
        return recent.size();
    }

    /// Returns a command's result, executing the command only if its id is new. Exactly-once rests
    /// on the order of the checks: a retry older than the outcome floor must not pass for a first
    /// attempt just because some member has deleted its verdict.
    ///
    /// @param mustWait whether this entry cannot execute the command
    private CommandResult decide(
            Command command, long term, Draft draft, Waiters waiters, boolean mustWait) {
        var id = command.id();
        // An id with a future `since` could stay valid after some members have deleted its outcome.
        if (command.since() < draft.outcomeFloor() || command.since() > draft.revision()) {
            var expired = new Expired(draft.outcomeFloor());
            draft.addVerdict(id, VerdictCodec.encode(expired));
            return new CommandResult(id, expired, false, List.of());
        }
        var known = outcomes.find(id, draft.outcomeFloor());
        if (known != null) {
            return repeat(id, known, draft);
        }
        long before = draft.revision();
        var answers = new ArrayList<KvAnswer>();
        var verdict =
                command instanceof KvTxn txn && waiters.isAwaited.test(id)
                        ? run(txn, draft, waiters.room.forCommand(), answers)
                        : mustWait
                                ? new Postponed(draft.revision())
                                : execute(command, term, draft);
        assert (verdict instanceof Verdict.Committed) == (draft.revision() > before)
                : verdict + " leads from revision " + before + " to " + draft.revision();
        var encoded = VerdictCodec.encode(verdict);
        draft.addVerdict(id, encoded);
        if (!(verdict instanceof Postponed)) {
            outcomes.add(id, encoded);
        }
        return new CommandResult(id, verdict, false, answers);
    }

    private static CommandResult repeat(TxnId id, Verdict known, Draft draft) {
        draft.addVerdict(id, VerdictCodec.encode(known));
        return new CommandResult(id, known, true, List.of());
    }

    private Verdict execute(Command command, long term, Draft draft) {
        return switch (command) {
            case Commit commit -> commits.commit(commit, term, draft);
            case KvTxn txn -> run(txn, draft, null, new ArrayList<>());
            case GrantLease grant -> grant(grant.lease(), grant.ttlSeconds(), draft);
            case RevokeLease revoke -> endLease(revoke.id(), revoke.lease(), draft);
            case ExpireLease expire ->
                    expire.term() == term
                            ? endLease(expire.id(), expire.lease(), draft)
                            : failed(Failure.WRONG_TERM, draft);
            case RaiseHistoryFloor raise -> {
                draft.raiseHistoryFloor(raise.revision());
                yield done(draft);
            }
            case Compact compact -> compact(compact.revision(), draft);
            case RaiseOutcomeFloor raise -> {
                draft.raiseOutcomeFloor(raise.revision());
                yield done(draft);
            }
            case PutSetting setting -> putSetting(setting, draft);
            case Fork fork -> fork(fork, draft);
            case VoidTxn _ -> new Voided(draft.revision());
            case NodeStart _ -> new Started(draft.nextIncarnation(), draft.revision());
            case Stage stage -> {
                draft.stage(stage);
                yield done(draft);
            }
            case Unstage unstage -> {
                draft.unstage(unstage.txn());
                yield done(draft);
            }
            case Ingest ingest -> RunIngestion.apply(ingest, draft);
            case Purge purge -> commits.purge(purge, draft);
            case StageIntents part -> rows.during(() -> commits.stage(part, draft));
            case CommitIntents commit -> commits.commit(commit, term, draft);
            case FoldIntents fold ->
                    rows.during(() -> {
                        draft.intents().foldNext(fold.txn(), fold.keys());
                        return done(draft);
                    });
            case DiscardIntents discard -> {
                draft.intents().discard(discard.txn());
                yield done(draft);
            }
        };
    }

    /// Runs a KV transaction. Adds its answers to `answers` only if all of them fit into the
    /// budget.
    private static Verdict run(
            KvTxn txn, Draft draft, @Nullable AnswerBudget budget, List<KvAnswer> answers) {
        var program = new KvProgram(draft);
        var path = program.choose(txn);
        var failure = program.check(path);
        if (failure != null) {
            return failed(failure, draft);
        }
        if (!draft.hasRoom(program.displacedBytes())) {
            return new Postponed(draft.revision());
        }
        var found = program.run(path, budget);
        if (budget != null && budget.isExceeded()) {
            budget.refundAll();
        } else {
            answers.addAll(found);
        }
        return draft.finishTransaction(txn.id(), path.succeeded());
    }

    private static Verdict grant(long lease, long seconds, Draft draft) {
        if (draft.hasLease(lease)) {
            return failed(Failure.LEASE_EXISTS, draft);
        }
        draft.grantLease(lease, seconds);
        return done(draft);
    }

    private static Verdict endLease(TxnId id, long lease, Draft draft) {
        if (!draft.hasLease(lease)) {
            return failed(Failure.LEASE_NOT_FOUND, draft);
        }
        boolean isEnded = draft.endLease(lease);
        return draft.finishTransaction(id, isEnded);
    }

    private static Verdict compact(long revision, Draft draft) {
        if (revision > draft.revision()) {
            return failed(Failure.FUTURE_REVISION, draft);
        }
        if (revision <= draft.kvFloor()) {
            return failed(Failure.COMPACTED, draft);
        }
        draft.raiseKvFloor(revision);
        return done(draft);
    }

    private static Verdict putSetting(PutSetting setting, Draft draft) {
        var expected = setting.expected();
        if (expected != null) {
            var now = draft.setting(setting.name());
            boolean holds = now == null ? expected.length == 0 : Arrays.equals(now, expected);
            if (!holds) {
                return failed(Failure.SETTING_CHANGED, draft);
            }
        }
        draft.putSetting(setting.name(), setting.value());
        return done(draft);
    }

    private static Verdict fork(Fork fork, Draft draft) {
        if (!Arrays.equals(draft.setting(Fence.SETTING), fork.fence())) {
            return failed(Failure.SETTING_CHANGED, draft);
        }
        draft.putSetting(Fence.SETTING, null);
        draft.leaveGap(fork.micros());
        draft.put(Forks.MARK, new byte[0], 0);
        return draft.finishTransaction(fork.id(), true);
    }

    private static Verdict done(Draft draft) {
        return new Done(draft.revision(), true);
    }

    private static Verdict failed(Failure failure, Draft draft) {
        return new Failed(failure, draft.revision());
    }
}
