package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Queries that read large values late, in part or not at all. Rows may take 32 bytes here, and a
/// chunk has 256.
class UnreadValuesTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);
    private final Session other = server.open(client);

    UnreadValuesTest() {
        replica.setRowBytesMax(1 << 20);
        run(
                """
                create view computed as select id, id % 2 as n, body, convert_to(body, 'utf8') as raw
                from generate_series(1, 4) id,
                    lateral (select nullif(string_agg(id * i || '😀é', ''), '') as body
                             from generate_series(1, 150 * (id - 1)) i) made;
                create table inline as table computed
                """);
        replica.setRowBytesMax(32);
        run("create table t (id int primary key, n int, body text, raw bytea)");
        run("insert into t table computed");
    }

    @AfterEach
    void close() {
        session.close();
        other.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("SELECT \\d+\n", "");
    }

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("! ");
    }

    /// Makes reads of the chunks with some numbers fail.
    private void destroyChunks(IntPredicate isLost) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(false);
        try (var view = replica.open();
                var chunks = view.records(LargeValue.prefix(0), LargeValue.prefix(-1), false)) {
            while (chunks.next()) {
                var key = chunks.key();
                if (isLost.test(ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES))) {
                    RetainedRanges.discard(
                            transaction, key, Arrays.copyOf(key, key.length + 1), false);
                }
            }
        }
        transactions.commit(transaction);
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        while (transactions.deleteGarbage()) {}
        assertThat(ask("select md5(body) from t")).contains("! ");
    }

    /// Compares the answers with those for a table without large values. `T` stands for the table.
    private void assertAlike(String... queries) {
        for (var query : queries) {
            assertThat(ask(query.replace("T", "t")))
                    .as(query)
                    .isEqualTo(ask(query.replace("T", "inline")));
        }
    }

    @Test
    void sizesNullTestsAndDroppedRows_readNoChunk() {
        run("create domain note as text; create table notes as select body::note from t");
        destroyChunks(_ -> true);
        assertThat(ask("select sum(octet_length(body)) from notes"))
                .isEqualTo(ask("select sum(octet_length(body)) from inline"));
        assertAlike(
                "select body is null, octet_length(body), length(raw), body = 'x', raw <> '' from"
                        + " T",
                "select n, count(body), sum(length(raw)) from T where body <> '' group by n order"
                        + " by n",
                "select * from T where n > 7 and body like '%x'",
                "select * from T order by id + 0 limit 1",
                "select * from T order by id + 0 desc offset 3",
                "select body from (table T union all table T) u order by id + 0 limit 2",
                "select md5(body) from T join (values (1), (8)) v (i) on id + 0 = i",
                "select md5(body) from T join generate_series(1, 2) i on id < i");
    }

    @Test
    void substrings_readOnlyTheirChunks() {
        destroyChunks(number -> number == 1 || number > 2);
        assertAlike(
                "select left(body, 64), substr(body, 30, 20), starts_with(body, '2😀') from T",
                "select substr(raw, 1, 256), substr(raw, 513, 256), substr(raw, 999, 0) from T");
    }

    @Test
    void partsAndWholeValues_areThoseOfInlineValues() {
        var bounds =
                List.of(
                        "null",
                        "-2147483648",
                        "-3",
                        "0",
                        "1",
                        "2",
                        "256",
                        "257",
                        "513",
                        "1092",
                        "5000",
                        "2147483647");
        for (var start : bounds) {
            assertAlike("select left(body, %s) from T".formatted(start));
            for (var count : bounds) {
                assertAlike(
                        "select substr(body, %1$s, %2$s), substr(raw, %1$s, %2$s) from T"
                                .formatted(start, count));
            }
        }
        assertAlike(
                "select id, i, substr(raw, i, 7) from T, generate_series(250, 260) i order by 1, 2",
                "select a.id, b.id, a.body = b.body, a.raw <> b.raw from T a, T b order by 1, 2",
                "select * from (select * from T order by body desc limit 3) s order by n, raw",
                "select * from T order by n, id fetch first 2 rows with ties",
                "select body, count(distinct raw), max(body) from T group by 1 order by 1",
                "select array_agg(body order by id), array(select raw from T order by n, id) from"
                        + " T",
                "select lag(body) over (order by n, id) from T");
    }

    @Test
    void arrays_giveTheirBoundsFromTheFirstChunk_andSingleElements() {
        run("create domain list as int[]; create table arrays (a text[], b list)");
        run(
                """
                insert into arrays select array[array_agg(nullif(i, 3)::text), array_agg('é' || i)],
                    0 || array_agg(-i) from generate_series(1, 99) i;
                insert into arrays values ('[-1:1]={a,NULL,cccccccccccccccccccc}', null)
                """);
        assertThat(ask("select a[1][3], a[1][4], a[2][99], a[2][100], a[-1], b[100] from arrays"))
                .isEqualTo("|4|é99|||-99\n||||a|\n");
        for (var slice :
                List.of(
                        "[2:][3:5]",
                        "[:1][98:200]",
                        "[0:0]",
                        "[-9:0]",
                        "[:]",
                        "[3:2]",
                        "[1:1][1:1][1:1]",
                        "[null:1]")) {
            var query = "select (%s)%3$s, (%s)%3$s from arrays";
            assertThat(ask(query.formatted("a", "b", slice)))
                    .isEqualTo(ask(query.formatted("a::text::text[]", "b::text::int[]", slice)));
        }
        destroyChunks(number -> number > 0);
        assertThat(ask("select cardinality(a), array_dims(a), array_ndims(a) from arrays"))
                .isEqualTo("198|[1:2][1:99]|2\n3|[-1:1]|1\n");
        assertThat(
                        ask(
                                "select array_length(a, 2), array_lower(a, 1), array_upper(a, 1)"
                                        + " from arrays"))
                .isEqualTo("99|1|2\n|-1|1\n");
    }

    @Test
    void aNumberOfADomain_isCompared_ifItLiesOutsideItsRow() {
        replica.setRowBytesMax(2);
        run("create domain small as int; create domain big as bigint");
        run("create table numbers as select 5::small as a, 6::big as b");
        assertThat(ask("select a > 0 from numbers where a = 5 and b = 6::bigint")).isEqualTo("t\n");
    }

    @Test
    void aSortedCursor_readsItsValues_afterTheirRowsWereDeleted() {
        run("begin; update t set body = body || '!' where id = 3");
        var expected = ask("select body from t order by id + 0 offset 1");
        run("declare c cursor for select body from t order by id + 0; move c");
        assertThat(client.ask(other, "delete from t where id = 2")).isEqualTo("DELETE 1\n");
        run("update t set body = body || '?'; delete from t");
        assertThat(ask("fetch all c")).isEqualTo(expected + "FETCH 3\n");
    }

    @Test
    void aValue_isRead_afterAFunctionOfItsQueryHasDeletedItsRow() {
        run("create function clear() returns int language sql as 'delete from t; select 1'");
        run("begin; update t set body = body || '!' where id = 3");
        var expected = ask("select 1, body from t");
        assertThat(ask("select clear(), body from t")).isEqualTo(expected);
    }
}
