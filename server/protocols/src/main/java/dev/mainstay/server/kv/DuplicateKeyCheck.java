package dev.mainstay.server.kv;

import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// Enforces etcd's rule that no path through a transaction writes a key twice. Two puts of a key,
/// or a put and a delete, are refused. Two deletes are allowed, and so are writes in the two
/// branches of one nested transaction, since only one branch runs.
///
/// Confined to the thread that checks one request.
final class DuplicateKeyCheck {

    private final TreeSet<Key> puts = new TreeSet<>();

    /// The deleted ranges by start key, merged so that none touches another. A request may hold a
    /// hundred thousand, and is checked on the event loop.
    private final TreeMap<Key, KeyRange> deletes = new TreeMap<>();

    private DuplicateKeyCheck() {}

    /// Refuses a list of steps in which some path writes a key twice.
    static void refuse(List<KvOp> steps) throws Rejection {
        if (steps.size() > 1 || isOneTxn(steps)) {
            collect(steps);
        }
    }

    private static boolean isOneTxn(List<KvOp> steps) {
        return steps.size() == 1 && steps.getFirst() instanceof KvOp.Txn;
    }

    private static DuplicateKeyCheck collect(List<KvOp> steps) throws Rejection {
        var all = new DuplicateKeyCheck();
        for (var step : steps) {
            switch (step) {
                case KvOp.Range _ -> {}
                case KvOp.Put put -> all.add(put.key());
                case KvOp.Delete delete -> all.add(delete.range());
                case KvOp.Txn inner -> all.add(collect(inner.success()), collect(inner.failure()));
            }
        }
        return all;
    }

    private void add(Key put) throws Rejection {
        refuseIfWritten(put);
        puts.add(put);
    }

    private void add(KeyRange delete) throws Rejection {
        refuseIfPut(delete);
        merge(delete);
    }

    private void merge(KeyRange delete) {
        if (delete.isEmpty()) {
            return;
        }
        var before = deletes.floorEntry(delete.from());
        var whole =
                before != null && reaches(before.getValue(), delete.from())
                        ? union(before.getValue(), delete)
                        : delete;
        var next = deletes.ceilingEntry(whole.from());
        while (next != null && reaches(whole, next.getKey())) {
            whole = union(whole, next.getValue());
            deletes.remove(next.getKey());
            next = deletes.ceilingEntry(whole.from());
        }
        deletes.put(whole.from(), whole);
    }

    private static boolean reaches(KeyRange range, Key key) {
        return range.to() == null || range.to().compareTo(key) >= 0;
    }

    /// Merges two touching ranges, of which `first` starts first.
    private static KeyRange union(KeyRange first, KeyRange second) {
        boolean isSecondsEnd = second.to() == null || !reaches(first, second.to());
        return new KeyRange(first.from(), isSecondsEnd ? second.to() : first.to());
    }

    /// Checks both branches against the earlier operations, but not against each other.
    private void add(DuplicateKeyCheck success, DuplicateKeyCheck failure) throws Rejection {
        refuseOverlap(success);
        refuseOverlap(failure);
        puts.addAll(success.puts);
        puts.addAll(failure.puts);
        success.deletes.values().forEach(this::merge);
        failure.deletes.values().forEach(this::merge);
    }

    private void refuseOverlap(DuplicateKeyCheck branch) throws Rejection {
        for (var put : branch.puts) {
            refuseIfWritten(put);
        }
        for (var delete : branch.deletes.values()) {
            refuseIfPut(delete);
        }
    }

    private void refuseIfWritten(Key put) throws Rejection {
        var delete = deletes.floorEntry(put);
        if (puts.contains(put) || (delete != null && delete.getValue().contains(put))) {
            throw new Rejection(EtcdError.DUPLICATE_KEY);
        }
    }

    private void refuseIfPut(KeyRange delete) throws Rejection {
        var put = puts.ceiling(delete.from());
        if (put != null && delete.contains(put)) {
            throw new Rejection(EtcdError.DUPLICATE_KEY);
        }
    }
}
