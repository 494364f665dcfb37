package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.SqlErrors;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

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
            throw SqlErrors.denied(
                    "permission denied: \"RI_ConstraintTrigger_%d\" is a system trigger"
                            .formatted(keys.first()));
        }
        boolean isDisabled = keywords.toUpperCase(Locale.ROOT).startsWith("DISABLE");
        table.flags = table.flags.withDisabledKeys(isDisabled ? List.copyOf(keys) : List.of());
    }
}
