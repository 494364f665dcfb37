package dev.mainstay.sql.ddl;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The actions of ALTER TABLE that change [TableFlags].
final class TableFlagDdl {

    private final DdlStatement ddl;
    private final RelationDraft table;

    TableFlagDdl(DdlStatement ddl, RelationDraft table) {
        this.ddl = ddl;
        this.table = table;
    }

    /// Switches the foreign keys with ENABLE or DISABLE TRIGGER ALL, because PostgreSQL enforces
    /// them by triggers. `pg_restore --disable-triggers` and the fixtures of Rails rely on that.
    void switchForeignKeys(String keywords) {
        if (!keywords.toUpperCase(Locale.ROOT).endsWith("ALL")) {
            return;
        }
        var keys = new TreeSet<Integer>();
        table.constraints.stream()
                .filter(key -> key.foreign() != null)
                .forEach(key -> keys.add(key.oid()));
        for (var child : ddl.view().referencing(table.oid)) {
            for (var key : child.constraints()) {
                if (key.foreign() != null && key.foreign().table() == table.oid) {
                    keys.add(key.oid());
                }
            }
        }
        if (!keys.isEmpty() && !ddl.permissions().isSuperuser()) {
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied: \"RI_ConstraintTrigger_%d\" is a system trigger"
                            .formatted(keys.first()));
        }
        boolean isDisabled = keywords.toUpperCase(Locale.ROOT).startsWith("DISABLE");
        table.flags = table.flags.withDisabledKeys(isDisabled ? List.copyOf(keys) : List.of());
    }

    /// Runs CLUSTER ON or, with null, SET WITHOUT CLUSTER.
    void clusterOn(@Nullable String name) {
        if (name == null) {
            table.flags = table.flags.withClusteredIndex(0);
            return;
        }
        var index =
                table.indexes.stream()
                        .filter(one -> one.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                new SqlException(
                                        SqlState.UNDEFINED_OBJECT,
                                        "index \"%s\" for table \"%s\" does not exist"
                                                .formatted(name, table.name)));
        if (index.predicate() != null) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot cluster on partial index \"" + name + "\"");
        }
        table.flags = table.flags.withClusteredIndex(index.oid());
    }
}
