package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.memory.CacheBudget;
import dev.mainstay.sql.memory.DeepSize;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Caches the rows of a system relation that depends only on the catalog, while the [CacheBudget]
/// has room. The rows are kept in parts, each with its [CatalogReads], so a new state of the
/// catalog computes only the parts that its changes concern.
///
/// A migration changes the catalog after every few queries, and even checking all parts for each
/// state would make it quadratic. So scans that pin a column bypass the cache, until together they
/// have cost about as much as bringing it up to date.
final class CachedRelation implements SystemScan.Table {

    /// So many scans cost as much as filling the cache, if each visits all objects to compute the
    /// rows of a few.
    private static final int FILTERING_SCANS = 8;

    /// Filling the cache costs so many times as much as checking its parts.
    private static final int CHECKS_PER_FILL = 16;

    private static final int ROWS_PER_RELATION = 4;

    /// What a row takes in the list of all rows, and in the indexes that readers ask for.
    private static final int INDEXED_ROW_BYTES = 160;

    private static final int MEASURED_OBJECTS_MAX = 10_000;

    /// The relations whose rows differ for pg_dump: see [AclItems#ofTable], [IndexTables] and
    /// [ObjectTables#settings].
    private static final Set<String> DIFFERENT_IN_DUMPS =
            Set.of("pg_class", "pg_default_acl", "pg_init_privs", "pg_index", "pg_db_role_setting");

    private final String name;
    private final Set<String> keys;
    private final SystemScan.Table source;
    private final boolean isGrouped;

    /// @param isGrouped whether the parts are [RelationGroups]; else all rows are one part
    /// @param keys the columns by which the source finds rows without visiting other objects
    CachedRelation(String name, SystemScan.Table source, boolean isGrouped, String... keys) {
        this.name = name;
        this.keys = Set.of(keys);
        this.source = source;
        this.isGrouped = isGrouped;
    }

    /// The cache entry for one catalog state.
    private static final class Entry {

        /// What the scans that bypassed the cache have cost, in visited relations.
        final AtomicLong spent = new AtomicLong();

        /// Any reader that has brought the rows up to date writes it.
        volatile CacheBudget.@Nullable Slot<Rows> rows;
    }

    /// The last rows of any state of a database. Any reader that has computed rows writes the
    /// fields.
    private static final class Latest {
        volatile CacheBudget.@Nullable Slot<Rows> rows;

        /// The number of relations with which the rows were too large to keep.
        volatile int tooLargeAt = Integer.MAX_VALUE;
    }

    private record Part(List<@Nullable Object[]> rows, CatalogReads reads, long bytes) {}

    /// @param byKey indexes by attribute and value, built on demand
    private record Rows(
            Map<Integer, Part> parts,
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
        open(request).forEachRemaining(request.rows());
    }

    @Override
    public Iterator<@Nullable Object[]> open(SystemScan request) {
        var catalog = request.catalog();
        var shaped = catalog.hasShape18() ? Shape18.SCHEMA + "." + name : name;
        var key =
                DIFFERENT_IN_DUMPS.contains(name) && request.env().isDumping()
                        ? "dumped " + shaped
                        : shaped;
        var entry = (Entry) catalog.derived().computeIfAbsent(key, _ -> new Entry());
        var rows = value(entry.rows);
        if (rows == null) {
            var latest = catalog.retained("rows of " + key, Latest::new);
            int relations = catalog.relationCount();
            boolean fits = relations < latest.tooLargeAt - latest.tooLargeAt / 4;
            int cost =
                    isGrouped && value(latest.rows) != null
                            ? relations / CHECKS_PER_FILL
                            : relations;
            if (fits && (request.pins().isEmpty() || entry.spent.get() >= cost)) {
                rows = update(entry, latest, request.withoutPins());
            }
        }
        return rows == null ? bypass(entry, request) : found(rows, request).iterator();
    }

    private static @Nullable Rows value(CacheBudget.@Nullable Slot<Rows> slot) {
        return slot == null ? null : slot.value();
    }

    private Iterator<@Nullable Object[]> bypass(Entry entry, SystemScan request) {
        if (!hasKey(request)) {
            entry.spent.addAndGet(request.catalog().relationCount() / FILTERING_SCANS);
            return isGrouped ? RelationGroups.stream(source, request) : source.open(request);
        }
        var computed = request.collect(source);
        entry.spent.addAndGet(1 + computed.size() / ROWS_PER_RELATION);
        return computed.iterator();
    }

    /// Returns the rows of the scan's catalog, or null if they are too large to be held at once.
    private @Nullable Rows update(Entry entry, Latest latest, SystemScan request) {
        var slot = latest.rows;
        var last = value(slot);
        var parts = new LinkedHashMap<Integer, Part>();
        boolean isChanged = false;
        long bytes = 0;
        for (int group : isGrouped ? RelationGroups.of(request.catalog()) : List.of(0)) {
            var part = last == null ? null : last.parts.get(group);
            if (part == null || !part.reads.holdIn(request.catalog())) {
                part = compute(request, group);
                isChanged = true;
            }
            parts.put(group, part);
            bytes += part.bytes;
            if (bytes > CacheBudget.OF_CATALOGS.valueBytesMax()) {
                latest.tooLargeAt = request.catalog().relationCount();
                latest.rows = null;
                return null;
            }
        }
        if (last == null || isChanged || parts.size() != last.parts.size()) {
            var all = new ArrayList<@Nullable Object[]>();
            parts.values().forEach(part -> all.addAll(part.rows));
            last = new Rows(parts, all, new ConcurrentHashMap<>());
            if (slot != null) {
                CacheBudget.OF_CATALOGS.release(slot);
            }
            slot = CacheBudget.OF_CATALOGS.keep(last, bytes);
            latest.rows = slot;
        }
        entry.rows = slot;
        return last;
    }

    private Part compute(SystemScan request, int group) {
        request.env().checkCancelled();
        var reads = new CatalogReads(request.catalog());
        var rows =
                reads.record(() ->
                        isGrouped
                                ? RelationGroups.rows(source, request, group)
                                : request.collect(source));
        return new Part(rows, reads, bytes(rows) + reads.bytes());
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
                            + DeepSize.of(row, CachedRelation::isShared, MEASURED_OBJECTS_MAX)
                                    .bytes();
        }
        return bytes;
    }

    /// Texts are those of the descriptors, and the JDK shares its flags and small numbers.
    private static boolean isShared(Object value) {
        return switch (value) {
            case PgType _, String _, Boolean _ -> true;
            case Short _, Integer _, Long _ ->
                    ((Number) value).longValue() == ((Number) value).byteValue();
            default -> false;
        };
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
