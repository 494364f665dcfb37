package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.checker.GroupWrites.Row;
import dev.mainstay.jepsen.checker.GroupWrites.Write;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that the consumer of a logical slot receives every committed transaction whole and in
/// order, whichever nodes it asks. It builds a replica from the changes, as a subscriber with a
/// primary key and a unique index would.
///
/// Calls:
///
/// - `change`, which [GroupWrites] describes;
/// - `copy` of all rows at the snapshot of a new slot, whose stream must go on exactly there;
/// - `lost`, when the slot was given up. Only a full disk allows that;
/// - `receive` of `[stream, LSN at which the stream was asked to start, commit LSN, changes]`. A
///   change is `[old key, new row]`, with the key `[group, id]`. An insert has no old key, and a
///   delete no new row;
/// - `table` of all rows, after the consumer has reached the end of the log.
///
/// A later stream may repeat a transaction at or above its start, because a slot may lag behind
/// what the consumer has confirmed.
public final class LogicalStreamChecker implements Checker {

    @Override
    public String name() {
        return "logical";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var pass = new Pass(new GroupWrites(history), new Findings(name()));
        for (var op : history.ops()) {
            switch (op.isOk() ? op.function() : "") {
                case "receive" -> pass.receive(Receipt.of(op));
                case "copy" -> pass.copy(op);
                case "lost" -> pass.lose(op, history.faults());
                default -> {}
            }
        }
        var tables = GroupWrites.answered(history, "table");
        pass.end(tables);
        var verdict = pass.findings.verdict();
        if (verdict.isValid() && pass.received.isEmpty()) {
            return CheckerVerdict.unknown(name(), "no transaction was received", verdict.counts());
        }
        return tables.isEmpty() && verdict.isValid()
                ? CheckerVerdict.unknown(name(), "the table was not read", verdict.counts())
                : verdict;
    }

    private record Change(@Nullable List<?> oldKey, @Nullable Row row) {

        static Change of(@Nullable Object tree) {
            return new Change(
                    EventValues.isNull(tree, 0) ? null : EventValues.list(tree, 0),
                    EventValues.isNull(tree, 1) ? null : Row.of(EventValues.list(tree, 1)));
        }
    }

    private record Receipt(Op call, long stream, long start, long lsn, List<Change> changes) {

        static Receipt of(Op call) {
            var value = call.value();
            return new Receipt(
                    call,
                    EventValues.number(value, 0),
                    EventValues.number(value, 1),
                    EventValues.number(value, 2),
                    EventValues.list(value, 3).stream().map(Change::of).toList());
        }

        List<Row> heads() {
            var heads = new ArrayList<Row>();
            for (var change : changes) {
                if (change.row != null && change.row.isHead()) {
                    heads.add(change.row);
                }
            }
            return heads;
        }
    }

    /// One pass over the received transactions.
    private static final class Pass {
        private final GroupWrites writes;
        private final Findings findings;

        /// The rows by group and id.
        private final Map<Long, TreeMap<Long, Row>> replica = new TreeMap<>();

        /// The first receipt of each transaction, by the transaction's number.
        private final Map<Long, Receipt> received = new HashMap<>();

        /// Each `[group, step]` that was received.
        private final Set<List<Long>> steps = new HashSet<>();

        private final Map<Long, Write> newestOfGroup = new HashMap<>();
        private @Nullable Write invokedLast;
        private @Nullable Receipt previous;
        private long highestLsn;

        /// Each `[group, step]` that came with a copy, and so is not due in a stream.
        private final Set<List<Long>> copied = new HashSet<>();

        /// The index of the event at which the last copy began.
        private long copyBegin;

        Pass(GroupWrites writes, Findings findings) {
            this.writes = writes;
            this.findings = findings;
        }

        void copy(Op call) {
            findings.count("copies", 1);
            copyBegin = call.begin();
            for (var rows : GroupWrites.byGroup(GroupWrites.rows(call.value())).values()) {
                var head = rows.getFirst();
                var write = writes.of(head);
                var newest = newestOfGroup.get(head.group());
                var step = newest == null ? 0 : newest.step();
                if (!rows.equals(
                        write == null ? List.of(Row.firstHead(head.group())) : write.rows())) {
                    findings.add("torn-transaction", "no transaction has left " + rows, call);
                } else if (head.value() < step) {
                    findings.add("missed-transaction", "a new copy lacks " + newest, call);
                } else if (write != null) {
                    while (++step <= write.step()) {
                        copied.add(List.of(write.group(), step));
                    }
                    newestOfGroup.put(write.group(), write);
                    group(write.group()).clear();
                    rows.forEach(row -> group(row.group()).put(row.id(), row));
                }
            }
        }

        void lose(Op call, List<Op> faults) {
            findings.count("lost slots", 1);
            for (var fault : faults) {
                var healed = fault.completion();
                if (fault.function().equals("disk/full")
                        && fault.begin() < call.begin()
                        && (healed == null || healed.index() > copyBegin)) {
                    return;
                }
            }
            findings.add("lost-slot", "no disk was full: " + call.value(), call);
        }

        void receive(Receipt receipt) {
            var isSameStream = previous != null && previous.stream == receipt.stream;
            var isBack = previous != null && isSameStream && receipt.lsn <= previous.lsn;
            findings.count("streams", isSameStream ? 0 : 1);
            findings.count("received from " + receipt.call.about().node(), 1);
            previous = receipt;
            var heads = receipt.heads();
            if (heads.size() != 1) {
                add("torn-transaction", "a transaction changes the heads " + heads, receipt);
                return;
            }
            var write = writes.of(heads.getFirst());
            if (write == null || write.call().begin() > receipt.call.begin()) {
                add("phantom", "no client has committed the head " + heads.getFirst(), receipt);
                return;
            }
            var first = received.putIfAbsent(write.number(), receipt);
            if (receipt.lsn < receipt.start) {
                add("below-start", write + " lies below the start of its stream", receipt);
            }
            if (first == null) {
                judgeOrder(write, receipt);
                apply(write, receipt);
            } else if (isBack || first.lsn != receipt.lsn) {
                add("repeated-transaction", write + " comes twice", receipt);
            } else if (!first.changes.equals(receipt.changes)) {
                add("torn-transaction", write + " has other changes the second time", receipt);
            } else {
                findings.count("repeated on request", 1);
            }
        }

        private void judgeOrder(Write write, Receipt receipt) {
            var newest = newestOfGroup.get(write.group());
            if (receipt.lsn <= highestLsn) {
                add("reordered-transaction", write + " comes after a higher LSN", receipt);
            } else if (newest != null && write.step() <= newest.step()) {
                add("reordered-transaction", write + " comes after " + newest, receipt);
            } else if (invokedLast != null && write.call().end() < invokedLast.call().begin()) {
                findings.add(
                        "reordered-transaction",
                        "%s was acknowledged before %s began, and comes after it"
                                .formatted(write, invokedLast),
                        write.call(),
                        invokedLast.call(),
                        receipt.call);
            }
            highestLsn = Math.max(highestLsn, receipt.lsn);
            if (invokedLast == null || invokedLast.call().begin() < write.call().begin()) {
                invokedLast = write;
            }
        }

        /// Applies a transaction to the replica. After an anomaly the replica takes the writer's
        /// rows, so that one fault is reported once.
        private void apply(Write write, Receipt receipt) {
            findings.count("transactions", 1);
            steps.add(List.of(write.group(), write.step()));
            var rows = group(write.group());
            var newest = newestOfGroup.get(write.group());
            var step = newest == null ? 0 : newest.step();
            if (write.step() <= step) {
                return;
            }
            newestOfGroup.put(write.group(), write);
            if (write.step() == step + 1) {
                var refused = firstRefused(receipt.changes, write.group(), rows);
                if (refused != null) {
                    add("inapplicable-change", "a subscriber would refuse " + refused, receipt);
                } else if (!List.copyOf(rows.values()).equals(write.rows())) {
                    findings.add(
                            "torn-transaction",
                            "the changes of %s give %s, not %s"
                                    .formatted(write, rows.values(), write.rows()),
                            write.call(),
                            receipt.call);
                }
            }
            rows.clear();
            write.rows().forEach(row -> rows.put(row.id(), row));
        }

        /// Applies changes one by one, and returns the first that misses its row or breaks a key.
        private static @Nullable Change firstRefused(
                List<Change> changes, long group, Map<Long, Row> rows) {
            for (var change : changes) {
                var key = change.oldKey;
                if (key != null
                        && (EventValues.number(key, 0) != group
                                || rows.remove(EventValues.number(key, 1)) == null)) {
                    return change;
                }
                var row = change.row;
                if (row != null && (hasValueOf(row, rows) || rows.put(row.id(), row) != null)) {
                    return change;
                }
            }
            return null;
        }

        private static boolean hasValueOf(Row row, Map<Long, Row> rows) {
            return !row.isHead()
                    && rows.values().stream()
                            .anyMatch(other -> !other.isHead() && other.value() == row.value());
        }

        private Map<Long, Row> group(long group) {
            return replica.computeIfAbsent(
                    group, _ -> new TreeMap<>(Map.of(0L, Row.firstHead(group))));
        }

        void end(List<Op> tables) {
            for (var write : writes.all()) {
                var newest = newestOfGroup.get(write.group());
                var isSkipped =
                        newest != null
                                && write.step() < newest.step()
                                && !steps.contains(List.of(write.group(), write.step()));
                var isDue = write.call().isOk() && !tables.isEmpty();
                if ((isSkipped || isDue)
                        && !received.containsKey(write.number())
                        && !copied.contains(List.of(write.group(), write.step()))) {
                    findings.add("missed-transaction", write + " never came", write.call());
                }
            }
            for (var table : tables) {
                var rows = GroupWrites.rows(table.value());
                rows.forEach(row -> group(row.group()));
                var built = replica.values().stream().flatMap(g -> g.values().stream()).toList();
                if (!built.equals(rows)) {
                    findings.add(
                            "replica-differs",
                            "the replica has %s%nthe table has %s".formatted(built, rows),
                            table);
                }
            }
        }

        private void add(String name, String what, Receipt receipt) {
            findings.add(
                    name,
                    "%s: LSN %d from %s, in stream %d, which was to start at %d"
                            .formatted(
                                    what,
                                    receipt.lsn,
                                    receipt.call.about().node(),
                                    receipt.stream,
                                    receipt.start),
                    receipt.call);
        }
    }
}
