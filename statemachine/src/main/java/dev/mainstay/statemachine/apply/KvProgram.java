package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvAnswer.Found;
import dev.mainstay.statemachine.command.KvCompare;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.Verdict.Failure;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Executes a KV transaction as etcd does, in three separate phases:
///
/// 1. [#choose] selects the branches. All compares, nested ones included, see the state before the
///    transaction.
/// 2. [#check] finds the first error on that path, before anything is written.
/// 3. [#run] executes the operations in order. A range sees the writes of earlier operations.
final class KvProgram {

    private static final byte[] NO_VALUE = {};

    private final KvSpace space;
    private long displacedBytes;

    KvProgram(KvSpace space) {
        this.space = space;
    }

    /// The chosen branch. `inner` has one path for each nested transaction in `ops`, in order.
    record Path(boolean succeeded, List<KvOp> ops, List<Path> inner) {}

    Path choose(KvTxn txn) {
        return choose(txn.compares(), txn.success(), txn.failure());
    }

    private Path choose(List<KvCompare> compares, List<KvOp> success, List<KvOp> failure) {
        boolean succeeds = holdsAll(compares);
        var ops = succeeds ? success : failure;
        List<Path> inner = List.of();
        for (var op : ops) {
            if (op instanceof KvOp.Txn(var innerCompares, var innerSuccess, var innerFailure)) {
                inner = inner.isEmpty() ? new ArrayList<>() : inner;
                inner.add(choose(innerCompares, innerSuccess, innerFailure));
            }
        }
        return new Path(succeeds, ops, inner);
    }

    private boolean holdsAll(List<KvCompare> compares) {
        for (var compare : compares) {
            if (!holds(compare)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(KvCompare compare) {
        if (compare.range().isOneKey()) {
            return Comparison.holds(compare, space.get(compare.range().from()));
        }
        // [found any, all hold]
        var state = new boolean[] {false, true};
        space.scan(
                compare.range(),
                (_, version) -> {
                    state[0] = true;
                    state[1] = Comparison.holds(compare, version);
                    return state[1];
                });
        return state[0] ? state[1] : Comparison.holds(compare, null);
    }

    /// Returns the first error on `path`, or null. Puts are checked before ranges, as in etcd.
    @Nullable Failure check(Path path) {
        boolean isOneStep = path.ops.size() == 1 && path.inner.isEmpty();
        if (!isOneStep && hasDuplicates(path)) {
            return Failure.DUPLICATE_KEY;
        }
        var failure = checkPuts(path);
        failure = failure == null ? checkRanges(path) : failure;
        if (failure != null) {
            return failure;
        }
        displacedBytes =
                isOneStep ? displacedBytes(path.ops.getFirst(), true) : displacedBytes(path);
        return displacedBytes > EntryBudget.BYTES_MAX ? Failure.REQUEST_TOO_LARGE : null;
    }

    /// Returns the bytes of old versions that the last checked path overwrites or deletes. A single
    /// operation on one key counts as 0, since one value is no larger than a request.
    long displacedBytes() {
        return displacedBytes;
    }

    /// Stops counting at the limit, since each operation may scan many keys.
    private long displacedBytes(Path path) {
        long bytes = 0;
        for (int i = 0; i < path.inner.size() && bytes <= EntryBudget.BYTES_MAX; i++) {
            bytes += displacedBytes(path.inner.get(i));
        }
        for (int i = 0; i < path.ops.size() && bytes <= EntryBudget.BYTES_MAX; i++) {
            bytes += displacedBytes(path.ops.get(i), false);
        }
        return bytes;
    }

    private long displacedBytes(KvOp op, boolean isAlone) {
        return switch (op) {
            case KvOp.Delete(var range, _) when !range.isOneKey() -> bytes(range);
            case KvOp.Delete(var range, _) -> isAlone ? 0 : bytes(range.from());
            case KvOp.Put put -> isAlone ? 0 : bytes(put.key());
            case KvOp.Range _, KvOp.Txn _ -> 0;
        };
    }

    private long bytes(Key key) {
        return EntryBudget.bytes(key, space.get(key));
    }

    /// Stops scanning at the limit.
    private long bytes(KeyRange range) {
        var sum = new long[1];
        space.scan(
                range,
                (key, version) -> {
                    sum[0] += EntryBudget.bytes(key, version);
                    return sum[0] <= EntryBudget.BYTES_MAX;
                });
        return sum[0];
    }

    private @Nullable Failure checkPuts(Path path) {
        int inner = 0;
        for (var op : path.ops) {
            var failure =
                    switch (op) {
                        case KvOp.Put put -> checkPut(put);
                        case KvOp.Txn _ -> checkPuts(path.inner.get(inner++));
                        case KvOp.Range _, KvOp.Delete _ -> null;
                    };
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private @Nullable Failure checkPut(KvOp.Put put) {
        if ((put.keepsValue() || put.keepsLease()) && space.get(put.key()) == null) {
            return Failure.KEY_NOT_FOUND;
        }
        return put.lease() == 0 || put.keepsLease() || space.hasLease(put.lease())
                ? null
                : Failure.LEASE_NOT_FOUND;
    }

    private @Nullable Failure checkRanges(Path path) {
        int inner = 0;
        for (var op : path.ops) {
            var failure =
                    switch (op) {
                        case KvOp.Range range -> checkRange(range.revision());
                        case KvOp.Txn _ -> checkRanges(path.inner.get(inner++));
                        case KvOp.Put _, KvOp.Delete _ -> null;
                    };
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private @Nullable Failure checkRange(long revision) {
        if (revision > space.revision()) {
            return Failure.FUTURE_REVISION;
        }
        boolean isGone = revision > 0 && (revision < space.kvFloor() || space.isLost(revision));
        return isGone ? Failure.COMPACTED : null;
    }

    /// Returns whether a key would be put twice, or both put and deleted. The etcd API rejects such
    /// requests earlier; this check only has to be deterministic.
    private static boolean hasDuplicates(Path path) {
        var puts = new TreeSet<Key>();
        var deletes = new ArrayList<KeyRange>();
        return collect(path, puts, deletes)
                || deletes.stream().anyMatch(range -> range.containsAny(puts));
    }

    private static boolean collect(Path path, Set<Key> puts, List<KeyRange> deletes) {
        int inner = 0;
        for (var op : path.ops) {
            boolean isTwice =
                    switch (op) {
                        case KvOp.Put put -> !puts.add(put.key());
                        case KvOp.Txn _ -> collect(path.inner.get(inner++), puts, deletes);
                        case KvOp.Delete delete -> {
                            deletes.add(delete.range());
                            yield false;
                        }
                        case KvOp.Range _ -> false;
                    };
            if (isTwice) {
                return true;
            }
        }
        return false;
    }

    /// Executes the path and returns one answer per operation. A null `budget` means that no client
    /// waits, and no answers are built. If the budget is exceeded, the answers are incomplete.
    List<KvAnswer> run(Path path, @Nullable AnswerBudget budget) {
        List<KvAnswer> answers =
                budget == null ? List.<KvAnswer>of() : new ArrayList<>(path.ops.size());
        int inner = 0;
        for (var op : path.ops) {
            switch (op) {
                case KvOp.Put put -> {
                    var previous = put(put);
                    if (budget != null) {
                        var shown = put.wantsPrevious() ? previous : null;
                        take(shown == null ? List.of() : List.of(shown), budget);
                        answers.add(new KvAnswer.Put(shown));
                    }
                }
                case KvOp.Delete delete -> {
                    var previous = delete(delete.range());
                    if (budget != null) {
                        List<Found> shown = delete.wantsPrevious() ? previous : List.<Found>of();
                        take(shown, budget);
                        answers.add(new KvAnswer.Delete(previous.size(), shown));
                    }
                }
                case KvOp.Range range -> {
                    if (budget != null) {
                        answers.add(range(range, budget));
                    }
                }
                case KvOp.Txn _ -> {
                    var innerPath = path.inner.get(inner++);
                    var innerAnswers = run(innerPath, budget);
                    if (budget != null) {
                        answers.add(new KvAnswer.Txn(innerPath.succeeded, innerAnswers));
                    }
                }
            }
        }
        return answers;
    }

    private static void take(List<Found> shown, AnswerBudget budget) {
        for (var one : shown) {
            budget.charge(one);
        }
    }

    private @Nullable Found put(KvOp.Put put) {
        var before = space.get(put.key());
        var value = put.value();
        long lease = put.lease();
        if (before != null) {
            value = put.keepsValue() ? before.value() : value;
            lease = put.keepsLease() ? before.lease() : lease;
        }
        space.put(put.key(), value, lease);
        return before == null ? null : new Found(put.key(), before);
    }

    private List<Found> delete(KeyRange range) {
        var doomed = new ArrayList<Found>();
        if (range.isOneKey()) {
            var version = space.get(range.from());
            if (version != null) {
                doomed.add(new Found(range.from(), version));
            }
        } else {
            space.scan(range, (key, version) -> doomed.add(new Found(key, version)));
        }
        for (var found : doomed) {
            space.delete(found.key());
        }
        return doomed;
    }

    private KvAnswer.Range range(KvOp.Range op, AnswerBudget budget) {
        return RangeRead.answer(
                op,
                budget,
                visitor -> {
                    if (op.revision() > 0) {
                        space.scanAt(op.range(), op.revision(), visitor);
                    } else {
                        space.scan(op.range(), visitor);
                    }
                });
    }

    /// Evaluates one compare against one version, which is null for an absent key.
    private static final class Comparison {

        static boolean holds(KvCompare compare, @Nullable Version version) {
            int order =
                    switch (compare.target()) {
                        case VERSION -> order(version == null ? 0 : version.version(), compare);
                        case CREATE ->
                                order(version == null ? 0 : version.createRevision(), compare);
                        case MOD -> order(version == null ? 0 : version.modRevision(), compare);
                        case LEASE -> order(version == null ? 0 : version.lease(), compare);
                        case VALUE -> orderOfValues(version, compare);
                    };
            boolean isMissingValue = version == null && compare.target() == KvCompare.Target.VALUE;
            return !isMissingValue
                    && switch (compare.result()) {
                        case EQUAL -> order == 0;
                        case GREATER -> order > 0;
                        case LESS -> order < 0;
                        case NOT_EQUAL -> order != 0;
                    };
        }

        private static int order(long number, KvCompare compare) {
            return Long.compare(number, compare.number());
        }

        private static int orderOfValues(@Nullable Version version, KvCompare compare) {
            var value = version == null ? NO_VALUE : version.value();
            return Arrays.compareUnsigned(value, compare.value());
        }
    }
}
