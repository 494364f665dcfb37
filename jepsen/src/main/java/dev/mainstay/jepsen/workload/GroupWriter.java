package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// The only writer of one group of rows in [GroupTables]. Its transactions insert, update and
/// delete rows, change primary keys, and swap unique values.
///
/// The writer plans each transaction from the rows that it knows, and so can record the effect
/// before it sends anything. The transaction takes effect only if the group's head is still the
/// known one, because an earlier commit with an unknown outcome may arrive late.
final class GroupWriter implements Worker {

    private static final double WRITES_PER_SECOND = 4;
    private static final int IDS = 8;
    // There are few values, so that a transaction often takes one that it has just freed.
    private static final int VALUES = 10;
    private static final int CHANGES_MAX = 3;

    private final GroupTables tables;
    private final long group;
    private final AtomicLong transactions;
    private final RecordingClient client;
    private final RandomGenerator random;
    private final SqlLink link;

    /// The group's rows by id; empty while they are not known.
    private final TreeMap<Long, List<Long>> rows = new TreeMap<>();

    /// Group 0 writes to the leader. The others stay on the last nodes, which are the cascading
    /// replicas if there are any.
    ///
    /// @param transactions numbers the transactions of all groups
    GroupWriter(WorkloadScope scope, GroupTables tables, int group, AtomicLong transactions) {
        this.tables = tables;
        this.group = group;
        this.transactions = transactions;
        client = scope.client();
        random = scope.random(group);
        var site = scope.site();
        var isolation = Connection.TRANSACTION_READ_COMMITTED;
        link =
                group == 0
                        ? SqlLink.toLeader(site, isolation)
                        : SqlLink.routed(site, Math.floorMod(-group, site.nodes()), isolation);
    }

    static List<Worker> ofAllGroups(WorkloadScope scope, GroupTables tables, AtomicLong numbers) {
        return IntStream.range(0, GroupTables.GROUPS)
                .<Worker>mapToObj(group -> new GroupWriter(scope, tables, group, numbers))
                .toList();
    }

    /// Commits once more in each group. No earlier transaction can take effect after that.
    static void settle(WorkloadScope scope, GroupTables tables, AtomicLong numbers)
            throws InterruptedException {
        for (var group = 0; group < GroupTables.GROUPS; group++) {
            try (var writer = new GroupWriter(scope, tables, group, numbers)) {
                var _ = SqlLink.insist(writer::write);
            }
        }
    }

    @Override
    public void step() throws InterruptedException {
        try {
            var _ = write();
        } catch (SqlFailure e) {
            // The rows could not be read, so nothing was sent.
        }
    }

    private Optional<Boolean> write() throws InterruptedException {
        if (rows.isEmpty()) {
            link.run(tables::read).rows().stream()
                    .filter(row -> row.getFirst() == group)
                    .forEach(row -> rows.put(row.get(1), row));
        }
        var number = transactions.incrementAndGet();
        var head = row(0);
        put(0, head.get(2) + 1, number);
        var advance =
                "update %s set value = value + 1, txn = %d where grp = %d and txn = %d"
                        .formatted(tables.heads(), number, group, head.get(3));
        var statements = new ArrayList<String>();
        for (var left = random.nextInt(1, CHANGES_MAX + 1); left > 0; left--) {
            plan(number, statements);
        }
        var after = List.copyOf(rows.values());
        var done =
                client.write(
                        new Invocation("change", after, CallMetadata.NOTHING),
                        () -> link.run(c -> send(c, advance, statements)),
                        isDone -> isDone ? ReplyEvents.ok(after, 0) : ReplyEvents.differs());
        if (done.isEmpty()) {
            rows.clear();
        }
        return done;
    }

    private static boolean send(Connection connection, String advance, List<String> statements)
            throws SQLException {
        return SqlText.change(connection, advance) == 1
                && SqlText.execute(connection, String.join("; ", statements));
    }

    /// Makes one random change to the known rows, and adds its statements.
    private void plan(long number, List<String> statements) {
        long id = random.nextInt(1, IDS + 1);
        long other = 1 + (id + random.nextInt(IDS - 1)) % IDS;
        if (!rows.containsKey(id)) {
            var value = freeValue();
            put(id, value, number);
            statements.add(
                    "insert into %s values (%d, %d, %d, %d)"
                            .formatted(tables.items(), group, id, value, number));
            return;
        }
        long value = row(id).get(2);
        switch (random.nextInt(4)) {
            case 0 -> {
                rows.remove(id);
                statements.add("delete from %s %s".formatted(tables.items(), where(id)));
            }
            case 1 -> statements.add(update(id, id, freeValue(), number));
            default -> {
                if (rows.containsKey(other)) {
                    long taken = row(other).get(2);
                    statements.add(update(id, id, -1, number));
                    statements.add(update(other, other, value, number));
                    statements.add(update(id, id, taken, number));
                } else {
                    statements.add(update(id, other, value, number));
                }
            }
        }
    }

    private String update(long id, long newId, long value, long number) {
        rows.remove(id);
        put(newId, value, number);
        return "update %s set id = %d, value = %d, txn = %d %s"
                .formatted(tables.items(), newId, value, number, where(id));
    }

    private String where(long id) {
        return "where grp = %d and id = %d".formatted(group, id);
    }

    private long freeValue() {
        while (true) {
            long value = random.nextInt(VALUES);
            if (rows.tailMap(1L).values().stream().noneMatch(row -> row.get(2) == value)) {
                return value;
            }
        }
    }

    private List<Long> row(long id) {
        return Objects.requireNonNull(rows.get(id));
    }

    private void put(long id, long value, long number) {
        rows.put(id, List.of(group, id, value, number));
    }

    @Override
    public double stepsPerSecond() {
        return WRITES_PER_SECOND;
    }

    @Override
    public void close() {
        link.close();
    }
}
