package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.GroupFormat;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Compact;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.ExpireLease;
import dev.mainstay.statemachine.command.Command.GrantLease;
import dev.mainstay.statemachine.command.Command.Ingest;
import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.Command.NodeStart;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.RaiseOutcomeFloor;
import dev.mainstay.statemachine.command.Command.RevokeLease;
import dev.mainstay.statemachine.command.Command.VoidTxn;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.IngestRows;
import dev.mainstay.statemachine.command.KvCompare;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Generates the commands of many clients, on so few keys that they conflict. Sometimes a command
/// or its id is sent again. The choices determine everything.
final class RandomCommands {

    private static final byte[] KEY_BYTES = {0, 'a', 'b', (byte) 0xFF};

    private static final int ROWS = 24;

    private Choices choices = Choices.of(List.of());
    private final int settingBytes;
    private final long[] counters = new long[4];

    /// Per node, ids that nobody has used yet. An id belongs to one command and one `since`.
    private final List<List<TxnId>> skipped =
            List.of(List.of(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    private final List<Command> sent = new ArrayList<>();
    private long revision = 1;

    /// Whether all commands work on the keys of [RandomIntents], as soon as entries can be shared.
    boolean crowdsIntents;

    /// @param settingBytes the size of settings; large ones advance the LSN quickly
    RandomCommands(int settingBytes) {
        this.settingBytes = settingBytes;
    }

    /// Returns a command of a client that has seen at most the model's state.
    Command next(Choices taken, Model model) {
        choices = taken;
        revision = model.revision();
        if (!sent.isEmpty() && choices.upTo(10) == 0) {
            var again = sent.get(Math.max(0, sent.size() - 1 - choices.upTo(40)));
            return switch (choices.upTo(8)) {
                case 0, 1 -> new VoidTxn(again.id(), again.since());
                // A misbehaving client sends another command under a used id.
                case 2 -> fresh(again.id(), model);
                default -> again;
            };
        }
        var command = fresh(id(), model);
        sent.add(command);
        return command;
    }

    private Command fresh(TxnId id, Model model) {
        long since = Math.max(1, revision - choices.upTo(4));
        return switch (crowdsIntents && model.sharesEntries ? 22 : choices.upTo(34)) {
            case 0 -> new GrantLease(id, since, lease(), 1 + choices.upTo(100));
            case 1 -> new RevokeLease(id, since, lease());
            case 2 -> new ExpireLease(id, since, TestGroup.TERM - choices.upTo(2), lease());
            case 3 -> floor(id, since);
            case 4 ->
                    new PutSetting(
                            id,
                            since,
                            "name" + choices.upTo(3),
                            choices.upTo(4) == 0 ? null : new byte[choices.upTo(settingBytes)],
                            choices.upTo(3) == 0 ? new byte[choices.upTo(2)] : null);
            case 5 ->
                    choices.upTo(3) == 0 ? new NodeStart(id, since, "n1") : new VoidTxn(id, since);
            case 6, 7, 8, 9 -> commit(id, since);
            case 20, 21 -> ingest(id, since);
            case 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33 ->
                    new RandomIntents(model, choices, crowdsIntents).next(id, since);
            case 19 ->
                    new PutSetting(
                            id,
                            since,
                            GroupFormat.SETTING,
                            TestGroup.bytes(choices.upTo(4) == 0 ? "4" : "5"),
                            null);
            default ->
                    new KvTxn(
                            id,
                            since,
                            some(2, this::compare),
                            some(4, () -> op(2)),
                            some(3, () -> op(2)));
        };
    }

    private Command floor(TxnId id, long since) {
        long old = Math.max(0, revision - choices.upTo(30));
        return switch (choices.upTo(4)) {
            case 0 -> new RaiseOutcomeFloor(id, since, old);
            case 1, 2 -> new RaiseHistoryFloor(id, since, old);
            default -> new Compact(id, since, old + (choices.upTo(8) == 0 ? 40 : 0));
        };
    }

    private Command commit(TxnId id, long since) {
        return new Commit(
                id,
                since,
                Math.max(0, revision - choices.upTo(5)),
                some(4, this::write),
                some(2, this::expect),
                some(2, () -> range(key(), key())));
    }

    private Command ingest(TxnId id, long since) {
        var rows = new IngestRows.Builder();
        int number = choices.upTo(ROWS);
        for (int left = 1 + choices.upTo(3); left > 0; left--, number += 1 + choices.upTo(2)) {
            rows.add(row(number).bytes(), value());
        }
        return new Ingest(id, since, key(), rows.take());
    }

    private static Key row(int number) {
        return Key.copyOf(Keyspace.TABLE, (byte) number);
    }

    private Write write() {
        return choices.upTo(3) == 0 ? new Write.Delete(key()) : new Write.Put(key(), value());
    }

    private Expect expect() {
        return switch (choices.upTo(4)) {
            case 0 -> new Expect.Absent(key());
            case 1 -> new Expect.Present(key());
            case 2 -> writtenByRecentCommit();
            default -> new Expect.AtRevision(key(), Math.max(1, revision - choices.upTo(3)));
        };
    }

    /// Names one of the last commits, which may have failed or been overwritten.
    private Expect writtenByRecentCommit() {
        int skip = choices.upTo(3);
        for (var command : sent.reversed()) {
            if (command instanceof Commit commit && !commit.writes().isEmpty() && skip-- == 0) {
                return new Expect.WrittenBy(commit.writes().getFirst().key(), commit.id());
            }
        }
        return new Expect.WrittenBy(key(), new TxnId(0, 0));
    }

    private KvCompare compare() {
        var targets = KvCompare.Target.values();
        var results = KvCompare.Result.values();
        return new KvCompare(
                kvRange(),
                targets[choices.upTo(targets.length)],
                results[choices.upTo(results.length)],
                choices.upTo(3) == 0 ? choices.upTo(4) : revision - choices.upTo(3),
                value());
    }

    private KvOp op(int depth) {
        return switch (choices.upTo(depth > 0 ? 8 : 7)) {
            case 0, 1, 2 ->
                    new KvOp.Put(
                            kvKey(),
                            value(),
                            choices.upTo(3) == 0 ? lease() : 0,
                            choices.upTo(2) == 0,
                            choices.upTo(8) == 0,
                            choices.upTo(8) == 0);
            case 3 -> new KvOp.Delete(kvRange(), choices.upTo(2) == 0);
            case 4, 5, 6 -> rangeOp();
            default ->
                    new KvOp.Txn(
                            some(2, this::compare),
                            some(2, () -> op(depth - 1)),
                            some(2, () -> op(depth - 1)));
        };
    }

    private KvOp rangeOp() {
        var targets = KvOp.SortTarget.values();
        var orders = KvOp.SortOrder.values();
        return new KvOp.Range(
                kvRange(),
                choices.upTo(3) > 0 ? 0 : revision + 1 - choices.upTo(6),
                choices.upTo(4),
                targets[choices.upTo(targets.length)],
                orders[choices.upTo(orders.length)],
                choices.upTo(4) == 0,
                choices.upTo(6) == 0,
                choices.upTo(4) == 0 ? revision - 3 : 0,
                choices.upTo(4) == 0 ? revision - 1 : 0,
                choices.upTo(4) == 0 ? revision - 5 : 0,
                choices.upTo(4) == 0 ? revision - 2 : 0);
    }

    private TxnId id() {
        int node = choices.upTo(counters.length);
        if (node == 0) {
            return new TxnId(choices.any() | 1, choices.any());
        }
        // Mostly one after the other; some are left out, and come later or never.
        var leftOut = skipped.get(node);
        if (!leftOut.isEmpty() && choices.upTo(6) == 0) {
            return leftOut.removeLast();
        }
        if (choices.upTo(5) == 0) {
            leftOut.add(nextOf(node));
        }
        return nextOf(node);
    }

    private TxnId nextOf(int node) {
        return new TxnId(0, ((long) node << TxnId.COUNTER_BITS) + ++counters[node]);
    }

    private long lease() {
        return new long[] {-1, 1, 2, 9}[choices.upTo(4)];
    }

    private Key key() {
        if (choices.upTo(8) == 7) {
            return row(choices.upTo(ROWS));
        }
        return choices.upTo(3) == 0
                ? Key.copyOf(Keyspace.SYSTEM, KEY_BYTES[choices.upTo(KEY_BYTES.length)])
                : kvKey();
    }

    private Key kvKey() {
        var bytes = new byte[1 + choices.upTo(2)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = KEY_BYTES[choices.upTo(KEY_BYTES.length)];
        }
        return Keyspace.kv(bytes);
    }

    private KeyRange kvRange() {
        if (choices.upTo(3) == 0) {
            return KeyRange.only(kvKey());
        }
        return choices.upTo(4) == 0
                ? new KeyRange(kvKey(), Keyspace.kvEnd())
                : range(kvKey(), kvKey());
    }

    private KeyRange range(Key from, Key to) {
        return new KeyRange(from, to);
    }

    private byte[] value() {
        return new byte[] {(byte) choices.upTo(3)};
    }

    private <T> List<T> some(int max, Supplier<T> one) {
        var all = new ArrayList<T>();
        for (int i = choices.upTo(max + 1); i > 0; i--) {
            all.add(one.get());
        }
        return all;
    }
}
