package dev.mainstay.sql.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.SampleCatalog;
import dev.mainstay.sql.catalog.SampleEnv;
import dev.mainstay.sql.type.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SystemCatalogTest {

    /// These relations ask the session or the cluster, and this test has neither.
    private static final Set<String> OF_THE_CLUSTER =
            Set.of(
                    "pg_cursors",
                    "pg_database",
                    "pg_locks",
                    "pg_prepared_statements",
                    "pg_settings",
                    "pg_stat_activity",
                    "pg_stat_archiver",
                    "pg_stat_bgwriter",
                    "pg_stat_database",
                    "pg_stat_progress_analyze",
                    "pg_stat_progress_cluster",
                    "pg_stat_replication_slots",
                    "pg_stat_progress_copy",
                    "pg_stat_progress_create_index",
                    "pg_stat_ssl",
                    "pg_stat_wal",
                    "pg_hba_file_rules",
                    "pg_stat_replication",
                    "pg_stat_wal_receiver",
                    "pg_replication_slots",
                    "pg_stat_database_conflicts");

    private final SampleEnv env = new SampleEnv(SampleCatalog.VIEW);
    private final SystemCatalog catalog = new SystemCatalog(env);

    private Relation relation(String name) {
        return Objects.requireNonNull(env.catalog().relation(11, name), name);
    }

    private List<String> rows(String name, Map<Integer, @Nullable Object> pins, String... columns) {
        var relation = relation(name);
        var found = new ArrayList<String>();
        catalog.rows(relation.oid(), pins)
                .forEachRemaining(row -> {
                    var texts = new ArrayList<String>();
                    for (var column : columns) {
                        var wanted = Objects.requireNonNull(relation.column(column), column);
                        texts.add(text(wanted, row[wanted.number() - 1]));
                    }
                    found.add(String.join(" ", texts));
                });
        return found;
    }

    private String text(Column column, @Nullable Object value) {
        var type = Objects.requireNonNull(env.catalog().type(column.type()));
        return value == null ? "-" : type.codec().format(value, Formats.DEFAULT);
    }

    @Test
    void everyRow_hasTheTypesOfItsColumns() {
        for (var relation : env.catalog().relations()) {
            var names = relation.columns().stream().map(Column::name).toList();
            if (relation.namespace() == 11
                    && relation.definition() == null
                    && !OF_THE_CLUSTER.contains(relation.name())) {
                assertThatCode(() -> rows(relation.name(), Map.of(), names.toArray(String[]::new)))
                        .as(relation.name())
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void classes_areFoundByOidAndByName() {
        long orders = SampleCatalog.ORDERS;

        assertThat(
                        rows(
                                "pg_class",
                                Map.of(1, orders),
                                "relname",
                                "relkind",
                                "relnatts",
                                "relhasindex"))
                .containsExactly("orders r 6 t");
        assertThat(rows("pg_class", Map.of(2, "orders_pkey", 3, 2200L), "relname", "relkind"))
                .containsExactly("orders_pkey i");
    }

    @Test
    void columns_comeInTheirOrder() {
        long t = SampleCatalog.T;

        assertThat(rows("pg_attribute", Map.of(1, t), "attname", "atttypid", "attnum"))
                .containsExactly(
                        "tableoid 26 -6",
                        "cmax 29 -5",
                        "xmax 28 -4",
                        "cmin 29 -3",
                        "xmin 28 -2",
                        "ctid 27 -1",
                        "a 23 1",
                        "b 25 2",
                        "c 23 3");
    }

    @Test
    void vectors_countFromZero() {
        long orders = SampleCatalog.ORDERS;

        assertThat(rows("pg_index", Map.of(2, orders), "indkey", "indoption", "indisprimary"))
                .containsExactly("1 0 t", "2 0 f", "4 2 3 0 f");
    }
}
