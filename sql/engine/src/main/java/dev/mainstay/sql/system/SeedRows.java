package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows of a catalog that lists only built-in objects, read once from its seed. A column that
/// the seed lacks has the same value in all rows. An extension's rows appear where it is installed,
/// in its schema.
final class SeedRows implements SystemScan.Table {

    private static final int FIRST_PIN = 1;

    private final String table;
    private final String seed;

    /// By column name.
    private final Map<String, Object> constants;

    private @Nullable List<@Nullable Object[]> rows;
    private final Map<Object, List<@Nullable Object[]>> byFirst = new HashMap<>();
    private final Map<Object, List<@Nullable Object[]>> bySecond = new HashMap<>();

    /// The rows of extensions, with the oid of the extension.
    private final IdentityHashMap<@Nullable Object[], Integer> extensions = new IdentityHashMap<>();

    /// The position of the column that names the schema, or -1.
    private int namespaceColumn = -1;

    /// @param seed the name of the seed's resource
    SeedRows(String table, String seed, Map<String, Object> constants) {
        this.table = table;
        this.seed = seed;
        this.constants = constants;
    }

    /// The value of all owner columns.
    static final Long OWNER = (long) BuiltInObjects.SUPERUSER;

    @Override
    public void read(SystemScan request) {
        for (var row : all(request)) {
            var oid = extensions.get(row);
            var extension = oid == null ? null : request.catalog().extension(oid);
            if (oid == null || (extension != null && namespaceColumn < 0)) {
                request.rows().accept(row);
            } else if (extension != null) {
                @Nullable Object[] placed = row.clone();
                placed[namespaceColumn] = (long) extension.namespace();
                request.rows().accept(placed);
            }
        }
    }

    private synchronized List<@Nullable Object[]> all(SystemScan request) {
        var known = rows;
        if (known == null) {
            var relation = request.catalog().relation(BuiltInObjects.PG_CATALOG, table);
            if (relation == null) {
                throw new IllegalStateException("no relation " + table);
            }
            known = load(relation);
            rows = known;
        }
        var pins = request.pins();
        if (pins.containsKey(FIRST_PIN)) {
            return found(byFirst, pins.get(FIRST_PIN));
        }
        return pins.containsKey(FIRST_PIN + 1) ? found(bySecond, pins.get(FIRST_PIN + 1)) : known;
    }

    private static List<@Nullable Object[]> found(
            Map<Object, List<@Nullable Object[]>> index, @Nullable Object pin) {
        return pin == null ? List.of() : index.getOrDefault(pin, List.of());
    }

    private List<@Nullable Object[]> load(Relation relation) {
        var loaded = new ArrayList<@Nullable Object[]>();
        for (var column : relation.columns()) {
            if (column.name().endsWith("namespace")) {
                namespaceColumn = column.number() - 1;
            }
        }
        for (var source : Seed.of(seed).rows()) {
            @Nullable Object[] row = new @Nullable Object[relation.columns().size()];
            for (int i = 0; i < row.length; i++) {
                row[i] = value(source, relation.columns().get(i));
            }
            loaded.add(row);
            if (source.extension() != null) {
                extensions.put(row, ExtensionMembers.extension(source));
            }
            index(byFirst, row[0], row);
            index(bySecond, row[1], row);
        }
        return loaded;
    }

    private static void index(
            Map<Object, List<@Nullable Object[]>> index,
            @Nullable Object key,
            @Nullable Object[] row) {
        if (key != null) {
            index.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(row);
        }
    }

    private @Nullable Object value(Seed.Row source, Column column) {
        if (!source.has(column.name())) {
            return constants.get(column.name());
        }
        var text = source.optional(column.name());
        if (text == null) {
            return null;
        }
        return switch (column.type()) {
            case Oids.REGPROC -> procedure(text);
            case Oids.PG_NODE_TREE -> text;
            default ->
                    Types.get(column.type()).codec().parse(text, column.typmod(), Formats.DEFAULT);
        };
    }

    /// Resolves a `regproc` from an oid, or from a name that only one function has.
    static Long procedure(String text) {
        if (text.equals("-")) {
            return 0L;
        }
        return Character.isDigit(text.charAt(0))
                ? Long.parseLong(text)
                : (long) BuiltInProcedures.named(text).getFirst().oid();
    }
}
