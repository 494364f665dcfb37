package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Compact;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.ExpireLease;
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
import dev.mainstay.statemachine.command.Command.Unstage;
import dev.mainstay.statemachine.command.Command.VoidTxn;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.Verdict.Committed;
import dev.mainstay.statemachine.command.Verdict.Conflict;
import dev.mainstay.statemachine.command.Verdict.Done;
import dev.mainstay.statemachine.command.Verdict.Expired;
import dev.mainstay.statemachine.command.Verdict.Failed;
import dev.mainstay.statemachine.command.Verdict.Failure;
import dev.mainstay.statemachine.command.Verdict.Postponed;
import dev.mainstay.statemachine.command.Verdict.Started;
import dev.mainstay.statemachine.command.Verdict.Voided;
import dev.mainstay.statemachine.command.VerdictCodec;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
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

    /// How many keys of an ending lease are read ahead. Their versions fit into [VersionCache]
    /// unless they are unusually large.
    private static final int LEASE_KEYS_AHEAD = 10_000;

    private final StateReader stored;
    private final VersionCache versions;
    private final RecentChanges recent;
    private final Outcomes outcomes;
    private final StagedParts staged;

    /// `rows` must always show the newest state.
    public Transition(ByteReader rows) {
        stored = new StateReader(rows);
        versions = new VersionCache(stored);
        recent = new RecentChanges(rows, RecentChanges.BYTES_MAX);
        outcomes = new Outcomes(rows);
        staged = new StagedParts(rows);
    }

    /// The transactions whose clients wait on this member, and the budget for all their answers.
    private record Waiters(Predicate<TxnId> isAwaited, AnswerBudget room) {}

    /// An entry's log position and the leader's timestamp.
    public record Header(long index, long term, long leaderMicros) {}

    /// Applies the entry's commands to the state that `before` describes, and puts the writes into
    /// `batch`.
    public AppliedEntry apply(
            StateMetadata before,
            Header header,
            List<ByteBuffer> commands,
            Predicate<TxnId> isAwaited,
            ByteBatch batch) {
        var draft = new Draft(stored, versions, before, header.leaderMicros, batch);
        var results = new ArrayList<CommandResult>(commands.size());
        var waiters = new Waiters(isAwaited, AnswerBudget.ofEntry());
        var entry = decode(commands);
        if (versions.isWaitingForDisk()) {
            versions.readAhead(keysToReadAhead(entry));
        }
        for (int i = 0; i < entry.size(); i++) {
            var decoded = entry.get(i);
            // Parts advance the LSN only at their commit. Otherwise they could evict the changes
            // that the commit is validated against.
            int bytes = decoded instanceof Stage ? 0 : commands.get(i).remaining();
            // Nobody reads loaded rows, so they must not evict those changes either.
            bytes -= decoded instanceof Ingest ingest ? ingest.rows().bytes() : 0;
            draft.beginCommand(bytes, entry.size() == 1);
            results.add(decide(decoded, header.term, draft, waiters));
            draft.endCommand();
        }
        outcomes.finish(draft.revision(), header.index, batch);
        return new AppliedEntry(
                results,
                draft.revised(),
                draft.finish(header.index, header.term),
                draft.changesSettings(),
                draft.changesDefinitions(),
                draft.leaseChanges());
    }

    /// Returns the keys that the entry names, plus the first keys of the leases that it ends.
    private NamedKeys keysToReadAhead(List<Command> entry) {
        var named = NamedKeys.of(entry);
        for (var command : entry) {
            switch (command) {
                case RevokeLease revoke -> named.keys().addAll(leaseKeysAhead(revoke.lease()));
                case ExpireLease expire -> named.keys().addAll(leaseKeysAhead(expire.lease()));
                default -> {}
            }
        }
        return named;
    }

    private List<Key> leaseKeysAhead(long lease) {
        return stored.leaseKeys(lease, LEASE_KEYS_AHEAD, Long.MAX_VALUE);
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
        versions.settle();
        outcomes.settle();
    }

    /// Drops the pending cache updates, because the batch was not written.
    public void discard() {
        versions.discard();
        outcomes.discard();
    }

    /// Deletes the staged parts of transactions that never committed.
    public void forgetParts(long outcomeFloor, ByteBatch batch) {
        staged.forgetOld(outcomeFloor, batch);
    }

    /// Returns the number of keys cached by [RecentChanges].
    public int recentKeys() {
        return recent.size();
    }

    /// Returns a command's result, executing the command only if its id is new. Exactly-once rests
    /// on the order of the checks: a retry older than the outcome floor must not pass for a first
    /// attempt just because some member has deleted its verdict.
    private CommandResult decide(Command command, long term, Draft draft, Waiters waiters) {
        var id = command.id();
        // An id with a future `since` could stay valid after some members have deleted its outcome.
        if (command.since() < draft.outcomeFloor() || command.since() > draft.revision()) {
            var expired = new Expired(draft.outcomeFloor());
            draft.addVerdict(id, VerdictCodec.encode(expired));
            return new CommandResult(id, expired, false, List.of());
        }
        var known = outcomes.find(id, draft.outcomeFloor());
        if (known != null) {
            draft.addVerdict(id, VerdictCodec.encode(known));
            return new CommandResult(id, known, true, List.of());
        }
        var answers = new ArrayList<KvAnswer>();
        var verdict =
                command instanceof KvTxn txn && waiters.isAwaited.test(id)
                        ? run(txn, draft, waiters.room.forCommand(), answers)
                        : execute(command, term, draft);
        var encoded = VerdictCodec.encode(verdict);
        draft.addVerdict(id, encoded);
        if (!(verdict instanceof Postponed)) {
            outcomes.add(id, encoded);
        }
        return new CommandResult(id, verdict, false, answers);
    }

    private Verdict execute(Command command, long term, Draft draft) {
        return switch (command) {
            case Commit commit ->
                    commit.lockTerm() == 0 || commit.lockTerm() == term
                            ? commit(commit, draft)
                            : lockLost(commit, draft);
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
            case Purge purge -> purge(purge, draft);
            case Ingest ingest -> RunIngestion.apply(ingest, draft);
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

    /// Validates and applies a commit; the first committer wins. Its staged parts are deleted
    /// unless it is postponed or a part is missing.
    private Verdict commit(Commit last, Draft draft) {
        if (last.parts() == 0) {
            return commitWhole(last, draft);
        }
        var whole = staged.read(last.id().low(), last.parts(), last.writes(), last.expects());
        if (whole == null) {
            return failed(Failure.PARTS_MISSING, draft);
        }
        draft.addParts(whole.bytes());
        var verdict =
                commitWhole(
                        new Commit(
                                last.id(),
                                last.since(),
                                last.readAt(),
                                whole.writes(),
                                whole.expects(),
                                last.ranges()),
                        draft);
        if (!(verdict instanceof Postponed)) {
            draft.unstage(last.id().low());
        }
        return verdict;
    }

    private Verdict purge(Purge purge, Draft draft) {
        if (draft.hasChanged(purge.range())) {
            return new Postponed(draft.revision());
        }
        var noted =
                new Commit(
                        purge.id(), purge.since(), 0, purge.writes(), purge.expects(), List.of());
        var verdict = commitWhole(noted, draft);
        if (verdict instanceof Committed) {
            draft.purge(purge.range());
        }
        return verdict;
    }

    private static Verdict lockLost(Commit commit, Draft draft) {
        if (commit.parts() > 0) {
            draft.unstage(commit.id().low());
        }
        return failed(Failure.WRONG_TERM, draft);
    }

    private Verdict commitWhole(Commit commit, Draft draft) {
        for (var expect : commit.expects()) {
            var conflict = check(expect, draft.get(expect.key()), draft.revision());
            if (conflict != null) {
                return conflict;
            }
        }
        var changed = check(commit.ranges(), commit.readAt(), draft);
        if (changed != null) {
            return changed;
        }
        if (writesTwice(commit.writes())) {
            return failed(Failure.DUPLICATE_KEY, draft);
        }
        long displaced = 0;
        for (var write : commit.writes()) {
            displaced += EntryBudget.bytes(write.key(), draft.get(write.key()));
        }
        if (displaced > EntryBudget.BYTES_MAX) {
            return failed(Failure.REQUEST_TOO_LARGE, draft);
        }
        if (!draft.hasRoom(displaced)) {
            return new Postponed(draft.revision());
        }
        for (var write : commit.writes()) {
            switch (write) {
                case Write.Put(var key, var value) -> draft.put(key, value, 0);
                case Write.Delete(var key) -> {
                    if (draft.get(key) != null) {
                        draft.delete(key);
                    }
                }
            }
        }
        return draft.finishTransaction(commit.id(), true);
    }

    /// Returns the conflict if the expectation fails, else null. `current` does not record when a
    /// key was deleted, so the conflict on an absent key names the newest revision.
    private static @Nullable Conflict check(
            Expect expect, @Nullable Version now, long newestRevision) {
        boolean holds =
                switch (expect) {
                    case Expect.Absent _ -> now == null;
                    case Expect.Present _ -> now != null;
                    case Expect.AtRevision at -> now != null && now.modRevision() == at.revision();
                };
        long changedAt = now == null ? newestRevision : now.modRevision();
        return holds ? null : new Conflict(expect.key(), changedAt);
    }

    private @Nullable Conflict check(List<KeyRange> ranges, long readAt, Draft draft) {
        if (ranges.isEmpty()) {
            return null;
        }
        long bound = draft.recentBound();
        if (readAt < bound) {
            return new Conflict(ranges.getFirst().from(), bound);
        }
        var hit = recent.firstChanged(ranges, readAt);
        for (int i = 0; i < ranges.size(); i++) {
            var stored = hit != null && hit.range() == i ? hit : null;
            var key =
                    firstOf(
                            stored == null ? null : stored.key(),
                            draft.firstChanged(ranges.get(i), readAt));
            if (key != null) {
                // A change in the draft is newer than every stored one.
                return new Conflict(
                        key,
                        Math.max(stored == null ? 0 : stored.revision(), draft.changedAt(key)));
            }
        }
        return null;
    }

    private static @Nullable Key firstOf(@Nullable Key one, @Nullable Key other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.compareTo(other) < 0 ? one : other;
    }

    private static boolean writesTwice(List<Write> writes) {
        if (writes.size() < 2) {
            return false;
        }
        var keys = new TreeSet<Key>();
        for (var write : writes) {
            if (!keys.add(write.key())) {
                return true;
            }
        }
        return false;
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

    private static Verdict done(Draft draft) {
        return new Done(draft.revision(), true);
    }

    private static Verdict failed(Failure failure, Draft draft) {
        return new Failed(failure, draft.revision());
    }
}
