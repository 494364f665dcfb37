package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.memory.CacheBudget;
import dev.mainstay.sql.table.layout.TableLayouts;
import dev.mainstay.sql.type.PgType;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The tables of one catalog version, by storage number. Thread-safe.
final class TablesByStorage {

    /// The estimated bytes of a [ChangeFormat] and its layout, once for the table and once per
    /// column.
    private static final int PART_BYTES = 512;

    private final CatalogView catalog;
    private final TableLayouts layouts;
    private final Map<Integer, Relation> tables = new HashMap<>();
    private final Map<Integer, CacheBudget.Slot<ChangeFormat>> forms = new ConcurrentHashMap<>();

    private TablesByStorage(CatalogView catalog, TableLayouts layouts) {
        this.catalog = catalog;
        this.layouts = layouts;
        for (var relation : catalog.relations()) {
            if (relation.kind() == RelationKind.TABLE) {
                tables.put(relation.storage(), relation);
            }
        }
    }

    static TablesByStorage of(CatalogView catalog, TableLayouts layouts) {
        return (TablesByStorage)
                catalog.derived()
                        .computeIfAbsent(
                                "tables by storage", _ -> new TablesByStorage(catalog, layouts));
    }

    /// Returns the table with this storage number, or null.
    @Nullable Relation table(int storage) {
        return tables.get(storage);
    }

    ChangeFormat form(Relation table) {
        var slot = forms.get(table.oid());
        var form = slot == null ? null : slot.value();
        if (form == null) {
            form = new ChangeFormat(layouts.of(table, this::type), catalog);
            long bytes = PART_BYTES * (1L + table.columns().size());
            forms.put(table.oid(), CacheBudget.OF_CATALOGS.keep(form, bytes));
        }
        return form;
    }

    private PgType type(int oid) {
        return Objects.requireNonNull(catalog.type(oid), () -> "no type " + oid);
    }
}
