package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import dev.mainstay.support.Deadline;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// Reads a `pgoutput` slot with pgjdbc's replication API, and moves to a random node every few
/// seconds. It records each transaction and then confirms it. Used by one thread at a time.
///
/// A stream usually starts at the consumer's own position, which keepalives advance too. Some
/// streams leave the start to the slot. The consumer begins by copying the tables at the snapshot
/// of a new slot, and does so again if the slot is lost.
final class SlotConsumer implements Worker {

    private static final double POLLS_PER_SECOND = 10;
    private static final int STREAM_MILLIS_MIN = 300;
    private static final int STREAM_MILLIS_MAX = 4_000;
    private static final int FROM_SLOT_PERCENT = 25;

    /// As in PostgreSQL, a new slot waits for all open writers. Each of their statements has the
    /// time of one call, so the creation gets the time of several.
    private static final int CALLS_PER_CREATION = 4;

    private static final String SLOT_IS_ACTIVE = "55006";
    private static final String SLOT_IS_LOST = "55000";
    private static final String NO_SUCH_SLOT = "42704";

    private final WorkloadTarget site;
    private final String name;
    private final RecordingClient client;
    // Records the loss of a slot, which may show while `client` is in a call.
    private final RecordingClient watcher;
    private final RandomGenerator random;
    private final GroupTables tables;
    private long streams;
    private long slots;
    private boolean hasSlot;

    /// The LSN below which every transaction has been recorded.
    private long position;

    private @Nullable Stream open;

    private record Stream(
            Connection connection,
            PGReplicationStream messages,
            PgOutputReader reader,
            CallMetadata about,
            long start,
            Deadline end) {}

    /// @param name the name of the publication, and the prefix of the slots' names
    SlotConsumer(WorkloadScope scope, GroupTables tables, String name) {
        this.tables = tables;
        this.site = scope.site();
        this.name = name;
        client = scope.client();
        watcher = scope.client();
        random = scope.random(GroupTables.GROUPS);
    }

    @Override
    public void step() throws InterruptedException {
        if (!hasSlot) {
            copy();
        }
        if (hasSlot && open == null) {
            open = subscribe().orElse(null);
        }
        var stream = open;
        if (stream == null) {
            return;
        }
        try {
            receive(stream);
            if (stream.end.hasPassed()) {
                // Half of the streams end with CopyDone, the others as a crashed client's would.
                if (random.nextBoolean()) {
                    stream.messages.close();
                }
                close();
            }
        } catch (SQLException e) {
            close();
            var _ = classify(e);
        }
    }

    /// Reads until every transaction up to `lsn` is recorded. Fails if the stream stands still.
    void readUpTo(long lsn) throws InterruptedException {
        while (position < lsn) {
            long before = position;
            var _ =
                    SqlLink.insist(() -> {
                        step();
                        return Optional.of(position).filter(reached -> reached > before);
                    });
        }
    }

    /// Each attempt to create a slot has a name of its own, because an earlier one may still run.
    private String slot() {
        return "%s_%06d".formatted(name, slots);
    }

    private void copy() throws InterruptedException {
        var node = random.nextInt(site.nodes());
        slots++;
        var copied =
                client.read(
                        new Invocation(
                                "copy", null, CallMetadata.node(WorkloadTarget.nodeName(node))),
                        () -> createSlot(node),
                        seen -> ReplyEvents.ok(seen.rows(), 0));
        hasSlot = copied.isPresent();
        position = copied.map(GroupTables.Seen::lsn).orElse(position);
    }

    private GroupTables.Seen createSlot(int node) {
        try (var connection =
                connectTo(node, site.callTimeout().multipliedBy(CALLS_PER_CREATION))) {
            SqlText.execute(
                    connection,
                    """
                    select pg_drop_replication_slot(slot_name) from pg_replication_slots
                    where slot_name < '%s' and not active
                    """
                            .formatted(slot()),
                    "begin read only isolation level repeatable read",
                    "CREATE_REPLICATION_SLOT %s LOGICAL pgoutput (SNAPSHOT 'use')"
                            .formatted(slot()));
            return tables.read(connection);
        } catch (SQLException e) {
            throw new SqlFailure(classify(e));
        }
    }

    private Optional<Stream> subscribe() throws InterruptedException {
        var node = random.nextInt(site.nodes());
        var start = random.nextInt(100) < FROM_SLOT_PERCENT ? 0 : position;
        var about = CallMetadata.node(WorkloadTarget.nodeName(node));
        var value = ReplyEvents.tree(++streams, start);
        return client.read(
                new Invocation("subscribe", value, about),
                () -> connect(node, start, about),
                _ -> ReplyEvents.ok(value, 0));
    }

    private Connection connectTo(int node, Duration timeout) throws SQLException {
        var url =
                ("jdbc:postgresql://%s/postgres?user=postgres&replication=database"
                                + "&assumeMinServerVersion=15&preferQueryMode=simple"
                                + "&connectTimeout=2&socketTimeout=%d")
                        .formatted(site.sqlAddress(node), timeout.toSeconds());
        return DriverManager.getConnection(url);
    }

    private Stream connect(int node, long start, CallMetadata about) {
        Connection connection = null;
        try {
            connection = connectTo(node, site.callTimeout());
            var messages =
                    connection
                            .unwrap(PGConnection.class)
                            .getReplicationAPI()
                            .replicationStream()
                            .logical()
                            .withSlotName(slot())
                            .withSlotOption("proto_version", 1)
                            .withSlotOption("publication_names", name)
                            .withStartPosition(LogSequenceNumber.valueOf(start))
                            .withStatusInterval(0, TimeUnit.SECONDS)
                            .start();
            var lasts = Duration.ofMillis(random.nextInt(STREAM_MILLIS_MIN, STREAM_MILLIS_MAX));
            var end = Deadline.in(lasts);
            return new Stream(connection, messages, new PgOutputReader(), about, start, end);
        } catch (SQLException e) {
            abort(connection);
            throw new SqlFailure(classify(e));
        }
    }

    /// Notes a lost slot, and throws for an error that a consumer should never get. A slot stays
    /// active for a while after its last node has failed.
    private FailedCalls classify(SQLException e) {
        var isLost = hasSlot && SLOT_IS_LOST.equals(e.getSQLState());
        if (isLost) {
            hasSlot = false;
            watcher.saw(new Invocation("lost", e.getMessage(), CallMetadata.NOTHING), 0);
        }
        // A lagging node may list an old slot that is dropped already.
        var isDropped = !hasSlot && NO_SUCH_SLOT.equals(e.getSQLState());
        return isLost || isDropped || SLOT_IS_ACTIVE.equals(e.getSQLState())
                ? new FailedCalls(
                        Event.Type.FAIL,
                        new OpFailure(OpFailure.Kind.REFUSED, String.valueOf(e.getMessage())))
                : FailedCalls.ofSql(e, false);
    }

    private void receive(Stream stream) throws SQLException {
        var messages = stream.messages;
        for (var message = messages.readPending();
                message != null;
                message = messages.readPending()) {
            stream.reader.read(message).ifPresent(transaction -> record(stream, transaction));
        }
        if (!stream.reader.isInTransaction()) {
            position = Math.max(position, messages.getLastReceiveLSN().asLong());
        }
        if (position > messages.getLastAppliedLSN().asLong()) {
            messages.setFlushedLSN(LogSequenceNumber.valueOf(position));
            messages.setAppliedLSN(LogSequenceNumber.valueOf(position));
            messages.forceUpdateStatus();
        }
    }

    private void record(Stream stream, PgOutputReader.Transaction transaction) {
        var value =
                ReplyEvents.tree(streams, stream.start, transaction.lsn(), transaction.changes());
        client.saw(new Invocation("receive", value, stream.about), 0);
        position = Math.max(position, transaction.end());
    }

    @Override
    public double stepsPerSecond() {
        return POLLS_PER_SECOND;
    }

    /// Ends the stream. The next step opens another.
    @Override
    public void close() {
        abort(open == null ? null : open.connection);
        open = null;
    }

    private static void abort(@Nullable Connection connection) {
        try {
            if (connection != null) {
                connection.abort(Runnable::run);
            }
        } catch (SQLException e) {
            // The connection is broken, so nothing is left to close.
        }
    }
}
