package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that share a process keep their own directories of temporary files, and their own
/// reserves.
class TwoNodesInOneProcessTest {

    /// Writes 10 MB, which is enough to have the free space measured.
    private static final String SORT =
            "set work_mem = '1MB'; select count(*) from (select i || repeat('x', 1000) from"
                    + " generate_series(1, 10000) i order by 1) s";

    private static String ask(TempDirectory directory, String sql) {
        try (var node =
                        new MemoryServer(
                                new MemoryReplica().newTransactionManager(directory, 100_000));
                var session = node.connect()) {
            return session.ask(sql);
        }
    }

    @Test
    void aSort_keepsToTheReserveOfItsOwnNode(@TempDir Path root) throws IOException {
        var roomy = TempDirectory.open(root.resolve("a"), 0);
        var full = TempDirectory.open(root.resolve("b"), Long.MAX_VALUE);

        assertThat(ask(roomy, SORT)).contains("10000\n");
        assertThat(full.filesCreated()).isZero();
        assertThat(ask(full, SORT)).contains("! 53100");
    }

    @Test
    void aChangeLog_mayUseTheReserve_soThatADeleteRunsOnANearlyFullDisk(@TempDir Path root)
            throws IOException {
        var nearlyFull = TempDirectory.open(root, root.toFile().getUsableSpace() / 2 * 3);
        var transactions = new MemoryReplica().newTransactionManager(nearlyFull, 8 << 20);
        try (var node = new MemoryServer(transactions);
                var session = node.connect()) {
            session.ask("create table t (v text); alter table t replica identity full");
            for (int i = 0; i < 3; i++) {
                session.ask("insert into t select repeat('x', 1900) from generate_series(1, 2000)");
            }
            session.ask("select pg_create_logical_replication_slot('s', 'pgoutput')");

            assertThat(session.ask("delete from t")).isEqualTo("DELETE 6000\n");
            assertThat(nearlyFull.filesCreated()).isPositive();
        }
    }

    @Test
    void aTransaction_spillsIntoTheDirectoryOfItsOwnNode(@TempDir Path root) throws IOException {
        var first = TempDirectory.open(root.resolve("a"), 0);
        var second = TempDirectory.open(root.resolve("b"), 0);

        var answer =
                ask(
                        first,
                        "begin; create table t as select generate_series(1, 5000) v; commit; update"
                                + " t set v = 0");

        assertThat(answer).contains("UPDATE 5000");
        assertThat(first.filesCreated()).isPositive();
        assertThat(second.filesCreated()).isZero();
    }
}
