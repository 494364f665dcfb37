package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// The single keys, the ranges and the leases that a KV transaction names in any of its branches.
public record NamedKeys(List<Key> keys, List<KeyRange> ranges, List<Long> leases) {

    /// Returns empty lists for a command that is no KV transaction.
    public static NamedKeys of(Command command) {
        var named = new NamedKeys(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        if (command instanceof Command.KvTxn txn) {
            txn.compares().forEach(compare -> named.add(compare.range()));
            named.addSteps(txn.success());
            named.addSteps(txn.failure());
        }
        return named;
    }

    private void addSteps(List<KvOp> steps) {
        for (var step : steps) {
            switch (step) {
                case KvOp.Put put -> {
                    keys.add(put.key());
                    if (put.lease() != 0) {
                        leases.add(put.lease());
                    }
                }
                case KvOp.Delete delete -> add(delete.range());
                case KvOp.Range range -> add(range.range());
                case KvOp.Txn txn -> {
                    txn.compares().forEach(compare -> add(compare.range()));
                    addSteps(txn.success());
                    addSteps(txn.failure());
                }
            }
        }
    }

    private void add(KeyRange range) {
        if (range.isOneKey()) {
            keys.add(range.from());
        } else if (!range.isEmpty()) {
            ranges.add(range);
        }
    }
}
