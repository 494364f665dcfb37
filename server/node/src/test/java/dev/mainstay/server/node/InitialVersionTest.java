package dev.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.server.config.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The version of PostgreSQL that a cluster gets when it is founded.
class InitialVersionTest {

    private static final String VERSIONS =
            """
            select concat_ws(' ', current_setting('server_version_num')::int / 10000,
                current_setting('ha.ddl_rules'), current_setting('ha.createrole_rules'),
                to_tsvector('english', 'added'))
            """;

    @Test
    void aNewCluster_has18FromItsFirstLogin_andKeepsIt(@TempDir Path folder) throws Exception {
        var at15 = InProcessNode.configure(folder, "n0");
        var lines = Files.readAllLines(at15.file());
        assertThat(lines.removeIf(line -> line.contains("postgres_version"))).isTrue();
        var file = Files.write(folder.resolve("default.conf"), lines);
        var node = new InProcessNode(file, ConfigLoader.load(file));
        new Bootstrap(node.id(), 1, List.of(node.member())).write(node.config().directory());

        try (var _ = node.run()) {
            assertThat(node.sql(VERSIONS)).isEqualTo("18 18 18 'add':1");
        }
        try (var _ = at15.run()) {
            at15.awaitSql(VERSIONS, "18 18 18 'add':1");
        }
    }
}
