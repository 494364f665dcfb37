package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.maintenance.IndexUpgrade;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Indexes that were made before the upgrade to format 3, whose keys have version 0.
class IndexUpgradeTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);
    private final IndexUpgrade upgrade = new IndexUpgrade(transactions, server.sessions());

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text);
    }

    /// Runs statements, and gives each new index keys of version 0 while it is still empty.
    private void runInFormatTwo(String text) {
        for (var statement : text.split(";", -1)) {
            assertThat(ask(statement)).doesNotContain("!");
            new OldData(server)
                    .changeIndexes(index ->
                            index.withParts(
                                    index.parts().stream()
                                            .map(part -> part.withKeyVersion(0))
                                            .toList()));
        }
    }

    private void upgradeAfter(String text) {
        runInFormatTwo(text + "; set enable_seqscan = off");
        upgrade.run(_ -> {});
        assertThat(upgrade.isNeeded()).isFalse();
    }

    @Test
    void misplacedRows_areFound() {
        upgradeAfter(
                """
                create table t (c char(3) primary key, a int[] unique);
                insert into t values (E'a \\n', '{{{1,2}}}'), ('b', '[0:0][1:2][1:1]={{{1},{2}}}');
                alter table t add check (c = 'z') not valid;
                create domain code as char(3); create type pair as (c code);
                create table u (p pair); create index on u (p); insert into u values (row(E'a \\n'))
                """);

        assertThat(ask("select count(*) from t where c = E'a\\n'")).startsWith("0\n");
        assertThat(ask("select count(*) from t where c = E'a \\n '")).startsWith("1\n");
        assertThat(ask("select a from t where a > '{}' order by a")).startsWith("{{{1,2}}}\n");
        assertThat(ask("select count(*) from u where p = row(E'a\\n')::pair")).startsWith("0\n");
    }

    @Test
    void queries_areRight_beforeTheIndexesAreRebuilt() {
        runInFormatTwo(
                "create table t (c char(3) primary key, a int[] unique, n int); create index on t"
                        + " (n); set enable_seqscan = off");
        ask(
                "insert into t values (E'a \\n', '{{{1,2}}}', 1), (E'a\\r',"
                        + " '[0:0][1:2][1:1]={{{1},{2}}}', 1)");

        assertThat(ask("select n from t where c = E'a\\n'")).isEqualTo("SELECT 0\n");
        assertThat(ask("select n from t where c = E'a \\n '")).isEqualTo("1\nSELECT 1\n");
        assertThat(ask("select n from t where c in (E'a \\n ', E'a\\r', 'b')"))
                .endsWith("SELECT 2\n");
        assertThat(ask("select n from t where c > E'a\\r'")).endsWith("SELECT 1\n");
        assertThat(ask("select c from t where n = 1 order by c")).startsWith("a\r");
        assertThat(ask("select a from t order by a")).startsWith("{{{1,2}}}\n");
        assertThat(ask("select n from (values (E'a\\n'::bpchar), ('b')) v (c) join t using (c)"))
                .isEqualTo("SELECT 0\n");
        assertThat(ask("update t set n = 2 where c = E'a\\n'")).isEqualTo("UPDATE 0\n");
        assertThat(ask("delete from t where c = E'a \\n '")).isEqualTo("DELETE 1\n");
        assertThat(ask("explain select n from t where c = 'b'")).contains("Index Cond");
    }

    @Test
    void aDatabase_isCopiedOnlyAfterItsUpgrade() {
        runInFormatTwo("create table t (c char(3) primary key)");

        assertThat(ask("create database copy template postgres")).startsWith("! 55006");
        upgrade.run(_ -> {});
        assertThat(ask("create database copy template postgres")).startsWith("CREATE DATABASE");
    }

    @Test
    void soundKeys_stayWhereTheyAre() {
        upgradeAfter(
                """
                create table t (c char(3) primary key, a int[] unique);
                insert into t values ('a', '{1,2}');
                create table was as select relfilenode from pg_class where relname = 't'
                """);

        assertThat(ask("select c from t where a = '{1,2}'")).startsWith("a");
        assertThat(ask("select relname from pg_class natural join was")).startsWith("t\n");
        assertThat(ask("insert into t values (E'a \\n'), (E'a\\n')")).isEqualTo("INSERT 0 2\n");
    }

    @Test
    void anIndexWithDuplicates_isInvalid_untilReindexSucceeds() {
        runInFormatTwo("create table t (id int, c bpchar unique)");
        ask("insert into t values (1, E'a \\n'), (2, E'a \\n ')");
        var isValid = "select indisvalid from pg_index where indrelid = 't'::regclass";

        var restarted = new IndexUpgrade(transactions, server.sessions());
        for (var leader : List.of(upgrade, upgrade, restarted)) {
            assertThat(leader.isNeeded()).isTrue();
            assertThatThrownBy(() -> leader.run(_ -> {}))
                    .hasMessageStartingWith("index public.t_c_key of database postgres is invalid")
                    .hasMessageContaining("Key (c)=(a");
        }
        assertThat(ask(isValid)).startsWith("f\n");
        assertThat(ask("select count(*) from t where c = E'a \\n'")).startsWith("2\n");
        assertThat(ask("delete from t where id = 2; reindex table t")).doesNotContain("!");
        assertThat(ask(isValid)).startsWith("t\n");
        assertThat(upgrade.isNeeded()).isFalse();
    }

    @Test
    void anEnum_takesAnyNumberOfLabelsInOneGap_alsoUnderOldIndexes() {
        upgradeAfter(
                """
                create type e as enum ('a', 'z'); create table t (v e primary key, w e);
                create index on t (w desc, v); insert into t values ('a', 'a'), ('z', 'z')
                """);
        var labels = new ArrayList<>(List.of("a", "z"));
        var random = new Random(1);
        for (int i = 0, at = 1; i < 80; i++, at += random.nextInt(2)) {
            assertThat(ask("alter type e add value 'l%d' before '%s'".formatted(i, labels.get(at))))
                    .isEqualTo("ALTER TYPE\n");
            ask("insert into t values ('l%d', 'l%d')".formatted(i, i));
            labels.add(at, "l" + i);
        }

        for (var query :
                List.of(
                        "select v from t order by v",
                        "select w from t where w >= 'a' order by w, v desc",
                        "select v::text::e from t order by 1",
                        "select unnest(enum_range(null::e))",
                        "select enumlabel from pg_enum order by enumsortorder, oid desc")) {
            assertThat(ask(query)).as(query).isEqualTo(String.join("\n", labels) + "\nSELECT 82\n");
        }
        assertThat(ask("select w from t where w = 'l70'")).isEqualTo("l70\nSELECT 1\n");
    }
}
