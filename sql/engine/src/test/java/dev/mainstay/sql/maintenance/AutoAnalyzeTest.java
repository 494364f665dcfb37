package dev.mainstay.sql.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.statistics.RowSampler;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AutoAnalyzeTest {

    private static final String STATE =
            "select reltuples, n_mod_since_analyze, autoanalyze_count, last_autoanalyze is null"
                    + " from pg_stat_user_tables join pg_class on oid = relid where relid ="
                    + " 't'::regclass";

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final Node leader = new Node(first, 0);
    private final Node follower = new Node(second, 1);

    private static final class Node {

        private final TextClient client = new TextClient();
        private final TransactionManager transactions;
        private final MemoryServer server;
        private final Session session;
        private final AutoAnalyze analyze;

        Node(MemoryReplica replica, int number) {
            transactions = replica.newTransactionManager();
            server = MemoryServer.over(transactions).node(number).start();
            session = server.open(client);
            analyze = server.engine().autoAnalyze(server.sessions(), server.catalogs());
            client.ask(session, "set ha.route = leader");
        }

        String ask(String text) {
            var answer = client.ask(session, text);
            assertThat(answer).doesNotContain("! ");
            return answer;
        }

        /// Runs a round, and returns the state of the table.
        String round() {
            analyze.run((_, e) -> {
                throw e;
            });
            return ask(STATE).lines().findFirst().orElseThrow();
        }
    }

    @AfterEach
    void close() {
        for (var node : List.of(leader, follower)) {
            node.session.close();
            node.server.close();
        }
    }

    @Test
    void aTable_isAnalyzed_whenEnoughRowsHaveChanged_onAnyNode() {
        leader.ask("create table t (id int primary key, v int unique)");
        follower.ask("insert into t select i, i from generate_series(1, 50) i");
        assertThat(leader.round()).isEqualTo("-1|50|0|t");
        follower.ask("insert into t select i, i from generate_series(51, 100) i");
        assertThat(follower.round()).isEqualTo("-1|100|0|t");
        assertThat(leader.round()).isEqualTo("100|0|1|f");
        leader.ask("update t set v = -v where id <= 60");
        leader.ask("begin; delete from t; rollback");
        assertThat(leader.round()).isEqualTo("100|60|1|f");
        second.setStandby(false);
        first.setStandby(true);
        follower.ask("delete from t where id = 1");
        assertThat(follower.round()).isEqualTo("99|0|2|f");
    }

    @Test
    void settingsAndOptions_areObeyed() {
        leader.ask(
                "create table t with (autovacuum_enabled = off) as select generate_series(1, 100)"
                        + " i");
        assertThat(leader.round()).isEqualTo("-1|100|0|t");
        leader.ask(
                "alter table t reset (autovacuum_enabled), set (autovacuum_analyze_threshold ="
                        + " 100)");
        assertThat(leader.round()).isEqualTo("-1|100|0|t");
        leader.ask("alter table t set (autovacuum_analyze_threshold = 0)");
        leader.ask("alter system set autovacuum = off");
        assertThat(leader.round()).isEqualTo("-1|100|0|t");
        leader.ask("alter system reset autovacuum");
        assertThat(leader.round()).isEqualTo("100|0|1|f");
        leader.ask("alter system set autovacuum_analyze_scale_factor = 0");
        leader.ask("delete from t where i = 1");
        assertThat(leader.round()).isEqualTo("99|0|2|f");
        leader.ask("truncate t; insert into t values (1), (2); analyze t");
        assertThat(leader.round()).isEqualTo("2|0|2|f");
    }

    @Test
    void aTableThatCannotBeRead_keepsNoOtherFromBeingAnalyzed() {
        leader.ask("create table before as select generate_series(1, 100) i");
        leader.ask("create table damaged as select generate_series(1, 100)::text i");
        leader.ask("create table t as select generate_series(1, 100) i");
        var damaged =
                leader.server.sessions().currentCatalog().relations().stream()
                        .filter(table -> table.name().equals("damaged"))
                        .findFirst()
                        .orElseThrow();
        var writer = leader.transactions.begin(Isolation.READ_COMMITTED, false, 0);
        writer.beginStatement(false);
        var prefix = TableLayout.prefix(damaged.storage());
        writer.put(
                Arrays.copyOf(prefix, prefix.length + 8),
                new byte[] {127, -1, -1, -1, -1, -1, -1, -1});
        leader.transactions.commit(writer);
        var failures = new ArrayList<String>();

        leader.analyze.run((what, error) -> failures.add(what + " " + error.code()));

        assertThat(failures).containsExactly("table postgres.public.damaged XX000");
        assertThat(leader.ask("select count(last_autoanalyze) from pg_stat_user_tables"))
                .startsWith("2");
    }

    @Test
    void anOpenTransaction_isNeitherAwaitedNorFailed() {
        leader.ask("create table t as select generate_series(1, 100) i");
        follower.ask("begin isolation level serializable; lock t; table t");
        leader.analyze.run((_, _) -> {});
        follower.ask("insert into t values (0); analyze t; drop table t; commit");
        assertThat(leader.server.sessions().currentCatalog().objects(CatalogPrefix.STATISTICS))
                .isEmpty();
    }

    @Test
    void expressions_areComputed_butOneThatCallsAUsersFunctionKeepsItsNumbers() {
        leader.ask(
                "create table t as select 1 n; create function f(int) returns int immutable"
                        + " language plpgsql as 'begin return $1; end'");
        leader.ask(
                "create statistics own on f(n) from t; create statistics plain on (n % 3),"
                        + " upper(n::text) from t; analyze t");
        leader.ask("insert into t select generate_series(1, 200)");
        leader.round();
        assertThat(
                        leader.ask(
                                "select most_common_vals::text from pg_stats_ext_exprs where expr"
                                        + " like '%3)'"))
                .startsWith("{1,2,0}");
        assertThat(leader.ask("select n_distinct from pg_stats_ext_exprs where expr = 'f(n)'"))
                .startsWith("-1\n");
    }

    @Test
    void aFewProbes_estimateALargerTable_withUnevenKeys() {
        leader.ask("create table t (k bigint primary key, half int, owner int)");
        leader.ask("insert into t select i * i, i / 4000, i / 4 from generate_series(0, 7999) i");
        var catalog = leader.server.sessions().currentCatalog();
        var table = Objects.requireNonNull(catalog.relation(BuiltInObjects.PUBLIC, "t"));
        try (var view = first.open()) {
            var found =
                    RowSampler.statistics(
                            first,
                            view,
                            new TableLayout(table, Types::get),
                            _ -> Collator.C,
                            List.of(),
                            0,
                            100,
                            300);
            assertThat(found.rows()).isBetween(7_000L, 9_000L);
            assertThat(found.columns().get(1).frequencies())
                    .hasSize(2)
                    .allMatch(share -> share > 0.35);
            // Neighbouring rows have the same owner, which must not make owners look few.
            assertThat(found.columns().get(2).distinct()).isLessThan(-0.1);
        }
    }

    @Test
    void aCachedPlan_isReplaced_whenItsTableHasGrown() {
        leader.ask("create table t (id int primary key, v int); analyze t");
        var explain = "explain select * from t where v > 0";
        leader.ask("begin");
        assertThat(leader.ask(explain)).contains("rows=1 ");
        leader.ask("insert into t select i, i from generate_series(1, 600) i");
        assertThat(leader.ask(explain)).contains("rows=200 ");
    }
}
