package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.memory.CacheBudget;
import dev.mainstay.sql.memory.DeepSize;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Caches the rows of a system relation that depends only on the catalog, while the catalog is
/// unchanged and the [CacheBudget] has room.
///
/// A migration changes the catalog after every few queries, and computing all rows for each state
/// would make it quadratic. So scans that pin a column bypass the cache, until together they have
/// cost about as much as filling it.
final class CachedRelation implements SystemScan.Table {

    /// So many scans cost as much as filling the cache, if each visits all objects to compute the
    /// rows of a few.
    private static final int FILTERING_SCANS = 8;

    private static final int ROWS_PER_RELATION = 4;

    /// What a row takes in the list of all rows, and in the indexes that readers ask for.
    private static final int INDEXED_ROW_BYTES = 160;

    private static final int MEASURED_OBJECTS_MAX = 10_000;

    private final String name;
    private final Set<String> keys;
    private final SystemScan.Table source;

    /// @param keys the columns by which the source finds rows without visiting other objects
    CachedRelation(String name, SystemScan.Table source, String... keys) {
        this.name = name;
        this.keys = Set.of(keys);
        this.source = source;
    }

    /// The cache entry for one catalog state.
    private static final class Entry {
        /// What the scans that bypassed the cache have cost, in visited relations.
        final AtomicLong spent = new AtomicLong();

        /// Any reader that has computed the rows writes this field and the next.
        volatile CacheBudget.@Nullable Slot<Rows> rows;

        volatile boolean isTooLarge;
    }

    /// @param byKey indexes by attribute and value, built on demand
    private record Rows(
            List<@Nullable Object[]> all,
            Map<Integer, Map<Object, List<@Nullable Object[]>>> byKey) {

        List<@Nullable Object[]> find(int attribute, Object value) {
            return byKey.computeIfAbsent(attribute, this::index).getOrDefault(value, List.of());
        }

        private Map<Object, List<@Nullable Object[]>> index(int attribute) {
            var index = new HashMap<Object, List<@Nullable Object[]>>();
            for (@Nullable Object[] row : all) {
                var key = row[attribute - 1];
                if (key != null) {
                    index.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(row);
                }
            }
            return index;
        }
    }

    @Override
    public void read(SystemScan request) {
        var entry = (Entry) request.catalog().derived().computeIfAbsent(name, _ -> new Entry());
        var known = entry.rows;
        var rows = known == null ? null : known.value();
        if (rows == null) {
            int relations = request.catalog().relations().size();
            if (entry.isTooLarge || (!request.pins().isEmpty() && entry.spent.get() < relations)) {
                var computed = new ArrayList<@Nullable Object[]>();
                source.read(new SystemScan(request.pins(), request.env(), computed::add));
                entry.spent.addAndGet(
                        hasKey(request)
                                ? 1 + computed.size() / ROWS_PER_RELATION
                                : relations / FILTERING_SCANS);
                computed.forEach(request.rows());
                return;
            }
            var all = new ArrayList<@Nullable Object[]>();
            source.read(new SystemScan(Map.of(), request.env(), all::add));
            rows = new Rows(all, new ConcurrentHashMap<>());
            long bytes = bytes(all);
            entry.isTooLarge = bytes > CacheBudget.OF_CATALOGS.valueBytesMax();
            entry.rows = CacheBudget.OF_CATALOGS.keep(rows, bytes);
        }
        found(rows, request).forEach(request.rows());
    }

    private boolean hasKey(SystemScan request) {
        var relation = request.catalog().relation(BuiltInObjects.PG_CATALOG, name);
        return request.pins().entrySet().stream()
                .anyMatch(pin ->
                        relation != null
                                && (pin.getValue() instanceof Long
                                        || pin.getValue() instanceof String)
                                && keys.contains(relation.column(pin.getKey()).name()));
    }

    private static long bytes(List<@Nullable Object[]> rows) {
        long bytes = 0;
        for (@Nullable Object[] row : rows) {
            bytes +=
                    INDEXED_ROW_BYTES
                            + DeepSize.of(row, part -> part instanceof PgType, MEASURED_OBJECTS_MAX)
                                    .bytes();
        }
        return bytes;
    }

    private List<@Nullable Object[]> found(Rows rows, SystemScan request) {
        var best = rows.all;
        for (var pin : request.pins().entrySet()) {
            var value = pin.getValue();
            if (value != null && isKey(request, pin.getKey())) {
                var found = rows.find(pin.getKey(), value);
                best = found.size() < best.size() ? found : best;
            }
        }
        return best;
    }

    /// Returns whether a column can be indexed. In other types, equal values can be unequal
    /// objects, such as integers of two widths.
    private boolean isKey(SystemScan request, int attribute) {
        var relation = request.catalog().relation(BuiltInObjects.PG_CATALOG, name);
        if (relation == null) {
            return false;
        }
        int type = relation.column(attribute).type();
        return type == Oids.OID || type == Oids.NAME;
    }
}
