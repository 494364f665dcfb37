package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.Verdict.Committed;
import dev.mainstay.statemachine.command.Verdict.Conflict;
import dev.mainstay.statemachine.command.Verdict.Done;
import dev.mainstay.statemachine.command.Verdict.Failed;
import dev.mainstay.statemachine.command.Verdict.Failure;
import dev.mainstay.statemachine.command.Verdict.Postponed;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.StoredIntent;
import dev.mainstay.statemachine.mvcc.StoredIntent.Action;
import dev.mainstay.statemachine.mvcc.StoredIntent.Guard;
import dev.mainstay.statemachine.mvcc.Version;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The rules for the commands that commit SQL's transactions, small and large. The first committer
/// wins. Apply thread only.
final class Commits {
    /// The old versions that one part of intents may read to check its expectations.
    private static final long EXPECTED_BYTES_MAX = 16 << 20;

    /// How far a large commit advances the LSN for each of its parts.
    private static final long PART_LSN_BYTES = 256 << 10;

    /// The limit of that advance. The true size of a large transaction would move the recent bound
    /// past the snapshots of all running transactions.
    private static final long COMMIT_LSN_BYTES_MAX = 4 << 20;

    private static final byte[] NOTHING = {};

    private final RecentChanges recent;
    private final StagedParts staged;
    private final Outcomes outcomes;

    Commits(RecentChanges recent, StagedParts staged, Outcomes outcomes) {
        this.recent = recent;
        this.staged = staged;
        this.outcomes = outcomes;
    }

    /// Validates and applies a commit. Its staged parts are deleted unless it is postponed or a
    /// part is missing.
    Verdict commit(Commit last, long term, Draft draft) {
        if (hasLostLocks(last, term)) {
            return lockLost(last, draft);
        }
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

    Verdict purge(Purge purge, Draft draft) {
        if (draft.intents().hasCommittedWithin(purge.range())) {
            // Folding would bring the rows back.
            return new Conflict(purge.range().from(), draft.revision());
        }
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
        var refusal = validate(commit, draft);
        return refusal != null ? refusal : write(commit, draft);
    }

    /// Returns the verdict if the commit cannot be applied now, else null.
    private @Nullable Verdict validate(Commit commit, Draft draft) {
        for (var expect : commit.expects()) {
            var conflict = check(expect, draft.get(expect.key()), draft);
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
            if (displaced > EntryBudget.BYTES_MAX) {
                return failed(Failure.REQUEST_TOO_LARGE, draft);
            }
        }
        if (!draft.hasRoom(displaced)) {
            return new Postponed(draft.revision());
        }
        for (var write : commit.writes()) {
            if (!draft.intents().foldEarly(write.key())) {
                return new Postponed(draft.revision());
            }
        }
        return null;
    }

    private static Verdict write(Commit commit, Draft draft) {
        for (var write : commit.writes()) {
            switch (write) {
                case Write.Put(var key, var value) -> {
                    draft.put(key, value, 0);
                    if (key.equals(Keyspace.COMMIT_SIZE)) {
                        draft.countAtLeast(ByteBuffer.wrap(value).getLong());
                    }
                }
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
    private @Nullable Conflict check(Expect expect, @Nullable Version now, Draft draft) {
        boolean holds =
                switch (expect) {
                    case Expect.Absent _ -> now == null;
                    case Expect.Present _ -> now != null;
                    case Expect.AtRevision at -> now != null && now.modRevision() == at.revision();
                    case Expect.WrittenBy by ->
                            now != null && now.modRevision() == revisionOf(by.predecessor(), draft);
                };
        long changedAt = now == null ? draft.revision() : now.modRevision();
        return holds ? null : new Conflict(expect.key(), changedAt);
    }

    /// Returns the revision at which a command has committed. Returns 0 if it has failed, has not
    /// been applied, or is older than the outcome floor.
    private long revisionOf(TxnId id, Draft draft) {
        return outcomes.find(id, draft.outcomeFloor()) instanceof Committed committed
                ? committed.revision()
                : 0;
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
        return draft.intents().check(ranges, readAt);
    }

    private static @Nullable Key firstOf(@Nullable Key one, @Nullable Key other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.compareTo(other) < 0 ? one : other;
    }

    private static boolean writesTwice(List<Write> writes) {
        // Sessions send their writes in ascending order.
        int sorted = 1;
        while (sorted < writes.size()
                && writes.get(sorted - 1).key().compareTo(writes.get(sorted).key()) < 0) {
            sorted++;
        }
        if (sorted >= writes.size()) {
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

    /// Checks the expectations of one part of a large transaction, and stores its intents.
    Verdict stage(StageIntents part, Draft draft) {
        var intents = draft.intents();
        var earlier = intents.find(part.txn());
        if (earlier == null && part.part() == 0) {
            earlier = IntentSet.empty(part.txn(), part.intents().getFirst().key());
        }
        if (earlier == null || earlier.isCommitted() || earlier.parts() != part.part()) {
            return failed(Failure.PARTS_MISSING, draft);
        }
        if (part.intents().getFirst().key().compareTo(earlier.to()) < 0) {
            return failed(Failure.DUPLICATE_KEY, draft);
        }
        var checked = new LinkedHashMap<Key, StoredIntent>();
        long read = 0;
        for (var intent : part.intents()) {
            if (read > EXPECTED_BYTES_MAX) {
                return failed(Failure.REQUEST_TOO_LARGE, draft);
            }
            var expect = intent.expect();
            var now = expect == null ? null : draft.getOnce(intent.key());
            var conflict = expect == null ? null : check(expect, now, draft);
            if (conflict != null) {
                intents.discard(part.txn());
                return conflict;
            }
            read += now == null ? 0 : now.value().length;
            if (intent.write() != null && !intents.foldEarly(intent.key())) {
                return new Postponed(draft.revision());
            }
            checked.put(intent.key(), stored(intent));
        }
        intents.stage(earlier, checked);
        return new Done(draft.revision(), true);
    }

    private static StoredIntent stored(Intent intent) {
        var guard =
                switch (intent.expect()) {
                    case null -> Guard.NONE;
                    case Expect.Present _ -> Guard.NOT_DELETED;
                    case Expect.Absent _, Expect.AtRevision _, Expect.WrittenBy _ ->
                            Guard.UNCHANGED;
                };
        return switch (intent.write()) {
            case null -> new StoredIntent(Action.NONE, guard, NOTHING);
            case Write.Put put -> new StoredIntent(Action.PUT, guard, put.value());
            case Write.Delete _ -> new StoredIntent(Action.DELETE, guard, NOTHING);
        };
    }

    /// Commits a large transaction. Its intents stay if it lost its locks or was postponed, since
    /// it may be proposed again.
    Verdict commit(CommitIntents command, long term, Draft draft) {
        var commit = command.commit();
        if (hasLostLocks(commit, term)) {
            return failed(Failure.WRONG_TERM, draft);
        }
        var intents = draft.intents();
        var set = intents.find(command.txn());
        if (set == null || set.isCommitted() || set.parts() != commit.parts()) {
            return failed(Failure.PARTS_MISSING, draft);
        }
        var refusal =
                commit.writes().stream().anyMatch(write -> intents.writes(set, write.key()))
                        ? failed(Failure.DUPLICATE_KEY, draft)
                        : validate(commit, draft);
        if (refusal != null) {
            if (!(refusal instanceof Postponed)) {
                intents.discard(set.txn());
            }
            return refusal;
        }
        draft.addParts(Math.min(set.parts() * PART_LSN_BYTES, COMMIT_LSN_BYTES_MAX));
        draft.commitIntents(set);
        return write(commit, draft);
    }

    private static boolean hasLostLocks(Commit commit, long term) {
        return commit.lockTerm() != 0 && commit.lockTerm() != term;
    }

    private static Verdict failed(Failure failure, Draft draft) {
        return new Failed(failure, draft.revision());
    }
}
