package dev.mainstay.sql.partition;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Compares the keys and bounds of one partitioned table.
public final class KeyOrder implements Comparator<KeyOrder.Cut> {
    private final List<PgType> types;

    /// A place between keys: just before, or just after, all keys that begin with `prefix`. The
    /// bounds of a range partition are such places, and so are the ends of what a query asks for.
    public record Cut(List<Object> prefix, boolean isAfter) {
        public static final Cut LAST = new Cut(List.of(), true);
    }

    public KeyOrder(PartitionKey key, CatalogView catalog) {
        types =
                key.parts().stream()
                        .map(part -> part.collator().applyTo(catalog.requireBaseType(part.type())))
                        .toList();
    }

    /// Returns the type of each part of the key; of a domain, its base type.
    public List<PgType> types() {
        return types;
    }

    /// Returns the place of a lower or upper bound.
    public Cut cut(List<PartitionBound.Datum> bound) {
        var prefix = new ArrayList<Object>();
        for (var datum : bound) {
            if (datum.kind() != PartitionBound.Kind.VALUE) {
                return new Cut(prefix, datum.kind() == PartitionBound.Kind.MAXVALUE);
            }
            prefix.add(datum.value(types.get(prefix.size())));
        }
        return new Cut(prefix, false);
    }

    /// Compares two values of one part of the key.
    public int compare(int part, Object a, Object b) {
        return types.get(part).codec().compare(a, b);
    }

    @Override
    public int compare(Cut a, Cut b) {
        int shared = Math.min(a.prefix.size(), b.prefix.size());
        for (int i = 0; i < shared; i++) {
            int order = compare(i, a.prefix.get(i), b.prefix.get(i));
            if (order != 0) {
                return order;
            }
        }
        if (a.prefix.size() == b.prefix.size()) {
            return Boolean.compare(a.isAfter, b.isAfter);
        }
        return (a.prefix.size() == shared ? a.isAfter : !b.isAfter) ? 1 : -1;
    }
}
