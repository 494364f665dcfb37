package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The transactions of a history whose writers each own a *group* of rows.
///
/// A row is `[group, id, value, transaction]`. The row with the id 0 is the group's *head*. Every
/// transaction writes its own number into the head, and adds one to the head's value, which is the
/// transaction's *step*. The other rows of a group have unique values. A group begins with the head
/// `[group, 0, 0, 0]` alone.
///
/// The value of a call `change` is all rows that the group has after the transaction, ordered by
/// id. So the history has the effect of a transaction even if its outcome is unknown.
final class GroupWrites {

    private final List<Write> all = new ArrayList<>();
    private final Map<Long, Write> byNumber = new HashMap<>();

    record Row(long group, long id, long value, long transaction) {

        static Row of(@Nullable Object tree) {
            return new Row(
                    EventValues.number(tree, 0),
                    EventValues.number(tree, 1),
                    EventValues.number(tree, 2),
                    EventValues.number(tree, 3));
        }

        static Row firstHead(long group) {
            return new Row(group, 0, 0, 0);
        }

        boolean isHead() {
            return id == 0;
        }

        @Override
        public String toString() {
            return List.of(group, id, value, transaction).toString();
        }
    }

    /// A transaction that has committed, or may have.
    ///
    /// @param rows the rows of its group afterwards
    record Write(Op call, List<Row> rows) {

        long group() {
            return rows.getFirst().group();
        }

        long step() {
            return rows.getFirst().value();
        }

        long number() {
            return rows.getFirst().transaction();
        }

        @Override
        public String toString() {
            return "transaction %d (step %d of group %d)".formatted(number(), step(), group());
        }
    }

    GroupWrites(RunHistory history) {
        for (var op : history.ops()) {
            if (op.function().equals("change") && op.type() != Event.Type.FAIL) {
                var write = new Write(op, rows(op.value()));
                all.add(write);
                byNumber.put(write.number(), write);
            }
        }
    }

    /// Returns the transactions in the order of their invocation.
    List<Write> all() {
        return all;
    }

    /// Returns the transaction that wrote a head; null if no client sent it, or if it failed.
    @Nullable Write of(Row head) {
        return byNumber.get(head.transaction());
    }

    static List<Row> rows(@Nullable Object tree) {
        return EventValues.list(tree).stream().map(Row::of).toList();
    }

    /// Splits rows by their groups, and keeps their order.
    static Map<Long, List<Row>> byGroup(List<Row> rows) {
        var groups = new TreeMap<Long, List<Row>>();
        rows.forEach(row -> groups.computeIfAbsent(row.group(), _ -> new ArrayList<>()).add(row));
        return groups;
    }

    /// Returns the successful calls of one function.
    static List<Op> answered(RunHistory history, String function) {
        return history.ops().stream()
                .filter(op -> op.isOk() && op.function().equals(function))
                .toList();
    }
}
