package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// The single keys and the ranges that commands will read or write, collected for read-ahead.
public record NamedKeys(List<Key> keys, List<KeyRange> ranges) {

    public static NamedKeys of(List<Command> commands) {
        var named = new NamedKeys(new ArrayList<>(), new ArrayList<>(0));
        for (var command : commands) {
            switch (command) {
                case Command.KvTxn txn -> {
                    txn.compares().forEach(compare -> named.add(compare.range()));
                    named.addSteps(txn.success());
                    named.addSteps(txn.failure());
                }
                case Command.Commit commit -> {
                    commit.expects().forEach(expect -> named.keys.add(expect.key()));
                    commit.writes().forEach(write -> named.keys.add(write.key()));
                }
                case Command.StageIntents part ->
                        part.intents().stream()
                                .filter(intent -> intent.expect() != null)
                                .forEach(intent -> named.keys.add(intent.key()));
                default -> {}
            }
        }
        return named;
    }

    private void addSteps(List<KvOp> steps) {
        for (var step : steps) {
            switch (step) {
                case KvOp.Put put -> keys.add(put.key());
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
