package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What scripts cannot show of `ltree`: the rows that its index reads, and binary input.
class LtreeTest {

    @Test
    void gistIndex_readsOnlyTheRowsThatMatch_inShortAndInLongPaths() {
        try (var server = new MemoryServer(new MemoryReplica().newTransactionManager(8_000));
                var session = server.connect()) {
            session.ask("create extension ltree");
            for (var root : List.of("top", "long".repeat(30))) {
                session.ask(
                        """
                        create table t (p ltree); create index by_path on t using gist (p);
                        insert into t select text2ltree('%s.' || i / 10 || '.' || i %% 10)
                            from generate_series(0, 999) i; analyze t
                        """
                                .formatted(root));
                Map.of("<@ '%s.7'", 10, "@> '%s.7.1.x'", 1, "~ '%s.7|8.*'", 20)
                        .forEach((condition, rows) ->
                                assertThat(
                                                session.ask(
                                                        "explain analyze select * from t where p "
                                                                + condition.formatted(root)))
                                        .contains("by_path", "rows=" + rows + " loops=1")
                                        .doesNotContain("Rows Removed"));
                session.ask("drop table t");
            }
        }
    }

    /// PostgreSQL backtracks on this pattern, and does not finish, so no script can record it.
    @Test
    void aPatternWithManyStars_isMatchedWithoutBacktracking() {
        try (var server = new MemoryServer(new MemoryReplica().newTransactionManager(8_000));
                var session = server.connect()) {
            session.ask("create extension ltree");
            var path = "text2ltree(repeat('a.', 2000) || 'b')";
            assertThat(session.ask("select " + path + " ~ (repeat('*.a.', 50) || 'c')::lquery"))
                    .startsWith("f");
        }
    }

    @Test
    void binaryInput_readsBinaryOutput_andChecksItsVersionAndSyntax() {
        for (int type : List.of(Oids.LTREE, Oids.LQUERY, Oids.LTXTQUERY)) {
            var codec = Types.get(type).codec();
            var value = codec.parse("é-1", -1, Formats.DEFAULT);
            assertThat(codec.decode(codec.encode(value), -1)).isEqualTo(value);
            assertThatThrownBy(() -> codec.decode(new byte[] {2, 'a'}, -1))
                    .hasMessageContaining("version number 2");
            assertThatThrownBy(() -> codec.decode(new byte[] {1, '.'}, -1))
                    .hasMessageContaining("syntax error");
        }
    }
}
