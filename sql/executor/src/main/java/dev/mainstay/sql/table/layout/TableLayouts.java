package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.type.PgType;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A cache of [TableLayout]s by descriptor. Thread-safe.
public final class TableLayouts {

    private static final long CACHED_BYTES_MAX = 48 << 20;

    private final BoundedCache<IdentityKey, TableLayout> known =
            new BoundedCache<>(CACHED_BYTES_MAX);

    /// Compares descriptors by identity, because different uncommitted ones may have the same oid
    /// and version.
    private record IdentityKey(Relation table) {

        @Override
        @SuppressWarnings("ReferenceEquality") // what it is for
        public boolean equals(@Nullable Object other) {
            return other instanceof IdentityKey same && same.table == table;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(table);
        }
    }

    public TableLayout of(Relation table, IntFunction<PgType> typeOf) {
        // Sessions that see the same catalog share its descriptors, so most look-ups hit.
        var layout = known.get(new IdentityKey(table));
        if (layout == null || !layout.hasCurrentTypes(typeOf)) {

            layout = new TableLayout(table, typeOf);
            known.put(new IdentityKey(table), layout);
        }
        return layout;
    }
}
