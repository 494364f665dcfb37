package dev.mainstay.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.RowChange;
import dev.mainstay.client.RowChange.Operation;
import dev.mainstay.client.SqlChanges;
import dev.mainstay.client.SqlCommit;
import dev.mainstay.client.SqlFeed;
import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/// The SDK follows tables through PostgreSQL's driver.
class SqlFeedTest {

    private final MemoryReplica replica = new MemoryReplica();

    /// The port of a node that only serves reads.
    private PgPort first;

    private PgPort second;

    @BeforeEach
    void open() throws IOException {
        first = DevServer.open(0, new MemoryReplica(replica));
        second = DevServer.open(0, replica);
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private static DataSource source(PgPort... ports) {
        var source = new PGSimpleDataSource();
        var hosts = new ArrayList<String>();
        for (var port : ports) {
            hosts.add("127.0.0.1:" + port.port());
        }
        source.setUrl("jdbc:postgresql://" + String.join(",", hosts) + "/postgres?user=postgres");
        return source;
    }

    private void run(String... statements) throws SQLException {
        try (var connection = source(second).getConnection();
                var statement = connection.createStatement()) {
            for (var one : statements) {
                statement.execute(one);
            }
        }
    }

    @Test
    void whoeverBeginsWithTheRows_getsThemAll_thenWhatIsCommitted() throws Exception {
        run(
                "create table stock (item int primary key, price numeric, at timestamptz, day"
                        + " date)",
                "insert into stock select i, i / 2.0, '2026-01-02 03:04+00', '2026-01-02'"
                        + " from generate_series(1, 2500) i");

        try (var feed = SqlChanges.over(source(first)).tables("stock").fromRows()) {
            var changes = new ArrayList<RowChange>();
            SqlCommit commit;
            do {
                commit = feed.next();
                changes.addAll(commit.changes());
            } while (commit.position().isEmpty());
            run("update stock set price = null where item = 7");
            var update = feed.next().changes();

            assertThat(changes).hasSize(2501);
            assertThat(changes.getFirst().operation()).isEqualTo(Operation.TRUNCATE);
            var row = Objects.requireNonNull(changes.getLast().row());
            assertThat(row.get("price", BigDecimal.class)).isEqualByComparingTo("1250");
            assertThat(row.get("at")).isEqualTo(OffsetDateTime.parse("2026-01-02T03:04Z"));
            assertThat(row.get("day")).isEqualTo(LocalDate.of(2026, 1, 2));
            assertThat(update).hasSize(1);
            assertThat(update.getFirst().key().get("item")).isEqualTo(7);
            assertThat(update.getFirst().previous()).isNotNull();
            assertThat(Objects.requireNonNull(update.getFirst().row()).get("price")).isNull();
        }
    }

    @Test
    void aFeed_goesOnAtAnotherNode_withoutAGapOrARepetition() throws Exception {
        run("create table t (a int)");

        try (var feed = SqlChanges.over(source(first, second)).fromNow()) {
            run("insert into t values (1)", "insert into t values (2)");
            var found = new ArrayList<>(values(feed.next()));
            first.close();
            run("insert into t values (3), (4)");
            found.addAll(values(feed.next()));
            found.addAll(values(feed.next()));

            assertThat(found).containsExactly(1, 2, 3, 4);
            assertThat(rest(feed)).isEmpty();
            try (var other = SqlChanges.over(source(second)).after(feed.position())) {
                assertThat(rest(other)).isEmpty();
            }
        }
    }

    private static List<Object> values(SqlCommit commit) {
        var values = new ArrayList<>();
        for (var change : commit.changes()) {
            values.add(Objects.requireNonNull(change.row()).get("a"));
        }
        return values;
    }

    private static List<SqlCommit> rest(SqlFeed feed) throws Exception {
        return feed.next(Duration.ZERO).stream().toList();
    }
}
