package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.statemachine.tuning.Thresholds;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that twenty rows take the paths of a large database if the thresholds are tiny, and only
/// then. The build runs this class with both settings.
class ThresholdPathsTest {

    private static final boolean IS_TINY = Thresholds.areTiny();

    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());
    private final Server.Connection session = server.connect();

    @BeforeEach
    void createTable() {
        run("create table t (id int primary key, v int)");
        run("insert into t select i, i from generate_series(1, 20) i");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String run(String sql) {
        var answer = session.ask(sql);
        assertThat(answer).doesNotContain("! ");
        return answer;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set v = 0",
                "select from t for update",
                "select repeat('x', 300 + v) from t order by 1",
                "select repeat('x', 300 + v), count(*) from t group by 1",
                "select repeat('x', 300 + v) from t except select repeat('x', 300 - v) from t"
            })
    void writesLocksSortsAndHashes_spill(String statement) {
        run("set work_mem = '1GB'; begin");
        long before = TempDirectory.SYSTEM.filesCreated();

        run(statement);

        assertThat(TempDirectory.SYSTEM.filesCreated() > before).isEqualTo(IS_TINY);
    }

    @Test
    void aCommit_stagesIntents() {
        replica.fold(Integer.MAX_VALUE);

        run("update t set v = 0");

        assertThat(!replica.intentSets().isEmpty()).isEqualTo(IS_TINY);
    }

    @Test
    void aNewTable_isLoadedBeforeItsCommit() {
        long before = replica.ingests();

        run("begin; create table loaded as select * from t");

        assertThat(replica.ingests() > before).isEqualTo(IS_TINY);
    }

    @Test
    void aShortValue_liesOutsideItsRow_inSeveralChunks() {
        run("create table note as select repeat('x', 20)");

        int count = 0;
        try (var view = replica.open();
                var chunks = view.records(LargeValue.prefix(0), LargeValue.prefix(-1), false)) {
            while (chunks.next()) {
                count++;
            }
        }
        assertThat(count).isEqualTo(IS_TINY ? 2 : 0);
    }

    @Test
    void anAggregate_scansInParallel() {
        var plan = run("explain analyze select sum(v) from t");

        boolean hasWorkers = Runtime.getRuntime().availableProcessors() > 1;
        assertThat(plan.contains("Workers Launched")).isEqualTo(IS_TINY && hasWorkers);
    }
}
