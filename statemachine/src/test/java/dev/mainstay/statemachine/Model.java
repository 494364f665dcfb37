package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.GroupFormat;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Compact;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.ExpireLease;
import dev.mainstay.statemachine.command.Command.FoldIntents;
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
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.Verdict.Failure;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The specification of a store, written as simply as possible. It keeps all states as maps,
/// discards nothing, and answers every query by a full scan.
final class Model {

    final List<TreeMap<Key, Version>> states = new ArrayList<>();
    final List<RevisionChanges> feed = new ArrayList<>();
    final TreeMap<Long, Long> leases = new TreeMap<>();
    final TreeMap<String, byte[]> settings = new TreeMap<>();
    final Map<TxnId, Verdict> outcomes = new HashMap<>();
    private final Map<TxnId, Long> ages = new HashMap<>();
    private final TreeMap<Long, Long> megabytes = new TreeMap<>();
    TreeMap<Key, Version> now = new TreeMap<>();
    List<Change> changes = new ArrayList<>();

    /// Ingested rows count as changes only for the later commands of their own entry.
    private final Map<Key, Long> loadedInEntry = new HashMap<>();

    final ModelIntents large = new ModelIntents(this);
    long historyFloor;
    long kvFloor;
    private long outcomeFloor;
    private long recentBound;
    long lsn;
    private int incarnations;
    private boolean isEntryFull;

    /// Whether the group had format 5 when the entry began.
    boolean sharesEntries;

    Model() {
        states.add(new TreeMap<>());
        states.add(new TreeMap<>());
    }

    long revision() {
        return states.size() - 1L;
    }

    CommandResult apply(Command command, int bytes, long term) {
        long before = lsn;
        lsn += command instanceof Ingest ingest ? bytes - ingest.rows().bytes() : bytes;
        lsn -= command instanceof StageIntents ? bytes : 0;
        var result = decide(command, term);
        isEntryFull |= ModelIntents.isLast(command);
        for (long m = (before >> 20) + 1L; m <= lsn >> 20; m++) {
            megabytes.put(m, revision());
            recentBound = megabytes.getOrDefault(m - 64, recentBound);
        }
        return result;
    }

    /// Outcomes are as old as their entry.
    void endEntry() {
        loadedInEntry.clear();
        isEntryFull = false;
        sharesEntries = GroupFormat.parse(settings.get(GroupFormat.SETTING)) >= 5;
        large.endEntry();
        outcomes.keySet().forEach(id -> ages.putIfAbsent(id, revision()));
    }

    private CommandResult decide(Command command, long term) {
        var id = command.id();
        if (command.since() < outcomeFloor || command.since() > revision()) {
            return new CommandResult(id, new Verdict.Expired(outcomeFloor), false, List.of());
        }
        var known = remembered(id);
        if (known != null) {
            return new CommandResult(id, known, true, List.of());
        }
        if (sharesEntries ? large.dependsOnEntry(command) : isEntryFull) {
            return new CommandResult(id, new Verdict.Postponed(revision()), false, List.of());
        }
        var answers = new ArrayList<KvAnswer>();
        var verdict = carryOut(command, term, answers);
        outcomes.put(id, verdict);
        ages.remove(id);
        return new CommandResult(id, verdict, false, answers);
    }

    private @Nullable Verdict remembered(TxnId id) {
        return ages.getOrDefault(id, Long.MAX_VALUE) >= outcomeFloor ? outcomes.get(id) : null;
    }

    private Verdict carryOut(Command command, long term, List<KvAnswer> answers) {
        return switch (command) {
            case Commit commit -> commit(commit);
            case Ingest ingest -> ingest(ingest);
            case KvTxn txn -> new ModelTxn(this).run(txn, answers);
            case GrantLease grant -> {
                if (leases.containsKey(grant.lease())) {
                    yield failed(Failure.LEASE_EXISTS);
                }
                leases.put(grant.lease(), grant.ttlSeconds());
                yield done();
            }
            case RevokeLease revoke -> end(revoke.lease());
            case ExpireLease expire ->
                    expire.term() == term ? end(expire.lease()) : failed(Failure.WRONG_TERM);
            case RaiseHistoryFloor raise -> {
                long floor = Math.min(raise.revision(), Math.min(recentBound, large.foldedUntil()));
                historyFloor = Math.max(historyFloor, floor);
                kvFloor = Math.max(kvFloor, Math.min(raise.revision(), revision()));
                yield done();
            }
            case Compact compact -> {
                if (compact.revision() > revision()) {
                    yield failed(Failure.FUTURE_REVISION);
                }
                if (compact.revision() <= kvFloor) {
                    yield failed(Failure.COMPACTED);
                }
                kvFloor = compact.revision();
                yield done();
            }
            case RaiseOutcomeFloor raise -> {
                outcomeFloor = Math.max(outcomeFloor, Math.min(raise.revision(), revision()));
                yield done();
            }
            case PutSetting put -> setting(put);
            case VoidTxn _ -> new Verdict.Voided(revision());
            case NodeStart _ -> new Verdict.Started(++incarnations, revision());
            case StageIntents part -> large.stage(part);
            case CommitIntents commit -> large.commit(commit, term);
            case FoldIntents fold -> large.fold(fold.txn(), fold.keys());
            case DiscardIntents discard -> large.discard(discard.txn());
            case Command.Fork _ -> throw new AssertionError("the model has no gaps");
            case Stage _, Unstage _, Purge _ -> done();
        };
    }

    private Verdict ingest(Ingest ingest) {
        var marker = now.get(ingest.marker());
        if (marker == null) {
            return new Verdict.Conflict(ingest.marker(), revision());
        }
        if (ingest.rows().range().contains(ingest.marker())) {
            return failed(Failure.DUPLICATE_KEY);
        }
        put(ingest.marker(), marker.value(), 0);
        ingest.rows()
                .forEach((key, value) -> {
                    if (put(Key.wrap(key), value, 0) == null) {
                        loadedInEntry.put(changes.removeLast().key(), revision() + 1);
                    }
                });
        return finish(true);
    }

    private Verdict setting(PutSetting put) {
        var expected = put.expected();
        if (expected != null) {
            var old = settings.get(put.name());
            if (old == null ? expected.length > 0 : !Arrays.equals(old, expected)) {
                return failed(Failure.SETTING_CHANGED);
            }
        }
        var value = put.value();
        if (value == null) {
            settings.remove(put.name());
        } else {
            settings.put(put.name(), value);
        }
        return done();
    }

    @Nullable Verdict check(List<Expect> expects) {
        for (var expect : expects) {
            var version = now.get(expect.key());
            boolean holds =
                    switch (expect) {
                        case Expect.Absent _ -> version == null;
                        case Expect.Present _ -> version != null;
                        case Expect.AtRevision at ->
                                version != null && version.modRevision() == at.revision();
                        case Expect.WrittenBy by ->
                                version != null
                                        && remembered(by.predecessor())
                                                instanceof Verdict.Committed committed
                                        && version.modRevision() == committed.revision();
                    };
            if (!holds) {
                long changedAt = version == null ? revision() : version.modRevision();
                return new Verdict.Conflict(expect.key(), changedAt);
            }
        }
        return null;
    }

    /// Returns the verdict of a commit that fails, else null.
    @Nullable Verdict validate(Commit commit) {
        var conflict = check(commit.expects());
        if (conflict != null) {
            return conflict;
        }
        for (var range : commit.ranges()) {
            if (commit.readAt() < recentBound) {
                return new Verdict.Conflict(range.from(), recentBound);
            }
            var changed = lastChanges(range, commit.readAt());
            if (!changed.isEmpty()) {
                var first = changed.firstEntry();
                return new Verdict.Conflict(first.getKey(), first.getValue());
            }
        }
        conflict = large.check(commit.ranges(), commit.readAt());
        long keys = commit.writes().stream().map(Write::key).distinct().count();
        return conflict == null && keys < commit.writes().size()
                ? failed(Failure.DUPLICATE_KEY)
                : conflict;
    }

    private Verdict commit(Commit commit) {
        var refusal = validate(commit);
        if (refusal != null) {
            return refusal;
        }
        write(commit.writes());
        return finish(true);
    }

    void write(List<Write> writes) {
        for (var write : writes) {
            switch (write) {
                case Write.Put(var key, var value) -> put(key, value, 0);
                case Write.Delete(var key) -> delete(key);
            }
        }
    }

    private NavigableMap<Key, Long> lastChanges(KeyRange range, long after) {
        var last = new TreeMap<Key, Long>();
        for (var revised : feed) {
            for (var change : revised.changes()) {
                if (revised.revision() > after && range.contains(change.key())) {
                    last.put(change.key(), revised.revision());
                }
            }
        }
        loadedInEntry.forEach((key, revision) -> {
            if (revision > after && range.contains(key)) {
                last.merge(key, revision, Math::max);
            }
        });
        return last;
    }

    private Verdict end(long lease) {
        if (leases.remove(lease) == null) {
            return failed(Failure.LEASE_NOT_FOUND);
        }
        keysOf(lease).forEach(this::delete);
        return finish(true);
    }

    List<Key> keysOf(long lease) {
        return now.entrySet().stream()
                .filter(entry -> entry.getValue().lease() == lease)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Nullable Version put(Key key, byte[] value, long lease) {
        var old = now.get(key);
        long next = revision() + 1;
        large.changed(key, false);
        var version =
                Keyspace.isSql(key.bytes())
                        ? Version.ofSql(next, value)
                        : new Version(
                                next,
                                old == null ? next : old.createRevision(),
                                old == null ? 1 : old.version() + 1,
                                lease,
                                value);
        now.put(key, version);
        changes.add(new Change(key, version, old));
        return old;
    }

    @Nullable Version delete(Key key) {
        var old = now.remove(key);
        if (old != null) {
            large.changed(key, true);
            changes.add(new Change(key, null, old));
        }
        return old;
    }

    Verdict finish(boolean branch) {
        if (changes.isEmpty()) {
            return new Verdict.Done(revision(), branch);
        }
        return nextRevision(branch);
    }

    Verdict nextRevision(boolean branch) {
        states.add(new TreeMap<>(now));
        feed.add(new RevisionChanges(revision(), changes));
        changes = new ArrayList<>();
        return new Verdict.Committed(revision(), branch);
    }

    Verdict failed(Failure failure) {
        return new Verdict.Failed(failure, revision());
    }

    Verdict done() {
        return new Verdict.Done(revision(), true);
    }
}
