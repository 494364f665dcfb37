package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Records what queries answer during a random history with DDL, and asks them again as of those
/// moments. A small heap limit makes loads private ranges and large transactions intents.
/// `-Dsteps=3000 -Dseed=2` runs a longer and different history.
class RandomPastTest {

    private static final List<String> QUERIES =
            List.of(
                    "select md5(x::text) from %s x order by 1",
                    "select k, md5(v) from %s where k between 20 and 60 order by k desc",
                    "select k from %s where n = 3 order by k",
                    "select n, length(v) from %s where k = 7");

    private static final List<String> CHANGES =
            List.of(
                    "insert into T (k, n, v) select i, i % 5, 'v' || R from generate_series(R, R +"
                            + " 60) i on conflict do nothing",
                    "insert into T (k, n, v) values (R, 3, repeat('R', 9000)) on conflict (k) do"
                            + " update set v = excluded.v",
                    "update T set n = (n + R) % 5 where k % 3 = R % 3",
                    "update T set k = k + 1000 where k = R",
                    "delete from T where k between R and R + 25",
                    "begin; delete from T; rollback",
                    "truncate T",
                    "begin; truncate T; insert into T (k, n, v) select i, 3, 'load' from"
                            + " generate_series(1, 90) i; commit",
                    "drop table T; create table T (k int primary key, n int, v text)",
                    "alter table T add cR int default R",
                    "alter table T add extra numeric default 1.5",
                    "alter table T drop extra",
                    "alter table T alter n type bigint using n + 1",
                    "create index concurrently on T (n)",
                    "drop index T_n_idx",
                    "reindex table T",
                    "alter table a rename to c; alter table b rename to a; alter table c rename to"
                            + " b",
                    "analyze T");

    private record Moment(String point, String query, String table, String answer) {}

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager(8_000);
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    /// Returns the answer without the tags of SELECT and SET.
    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("(?m)^(SELECT \\d+|SET|RESET)\n", "").strip();
    }

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("! ");
    }

    @Test
    void asOf_answersAsThePresentDid() {
        var random = new Random(Long.getLong("seed", 1));
        run(
                "create table a (k int primary key, n int, v text); create table b (like a"
                        + " including all)");
        var moments = new ArrayList<Moment>();
        for (int step = 0; step < Integer.getInteger("steps", 80); step++) {
            var table = random.nextBoolean() ? "a" : "b";
            var change = CHANGES.get(random.nextInt(random.nextBoolean() ? 5 : CHANGES.size()));
            var sql = change.replace("T", table).replace("R", "" + random.nextInt(100));
            // DDL may name a column or an index that is missing or exists already.
            assertThat(ask(sql)).as(sql).doesNotContainPattern("! (?!42|23505)");
            var point =
                    ask(
                            random.nextBoolean()
                                    ? "select clock_timestamp()"
                                    : "select ha.snapshot_lsn()");
            for (var query : QUERIES) {
                moments.add(new Moment(point, query, table, ask(query.formatted(table))));
            }
            check(moments.get(random.nextInt(moments.size())));
        }
        moments.forEach(this::check);
    }

    private void check(Moment moment) {
        assertThat(moment.answer).doesNotContain("! ");
        var past =
                moment.query.formatted(
                        moment.table + " for system_time as of '" + moment.point + "'");
        assertThat(ask(past)).as(past).isEqualTo(moment.answer);
        run("set ha.as_of = '" + moment.point + "'");
        assertThat(ask(moment.query.formatted(moment.table)))
                .as("session: " + past)
                .isEqualTo(moment.answer);
        run("reset ha.as_of");
    }
}
