package dev.mainstay.sql.catalog;

import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The objects that extensions bring: types, functions, operators, casts, operator classes and so
/// on. They are seeds with the same oids in every database, so code that has an oid needs no
/// catalog to know the object. But an object exists only where its extension is installed, and in
/// the extension's schema, so every look-up by name must ask [#namespace].
public final class ExtensionMembers {

    /// The oid of `pg_am`.
    public static final int CLASS_ACCESS_METHOD = 2601;

    private static final Map<String, Integer> OIDS = new HashMap<>();
    private static final Map<Integer, Member> BY_OID = new HashMap<>();
    private static final Map<Integer, List<Member>> BY_EXTENSION = new HashMap<>();

    /// @param catalog the oid of the system catalog that lists the object
    /// @param row the object's row in the seed of that catalog
    public record Member(int extension, int catalog, int oid, Seed.Row row) {
        public ObjectAddress address() {
            return new ObjectAddress(catalog, oid, 0);
        }
    }

    static {
        Seed.of("pg_available_extensions")
                .rows()
                .forEach(row -> OIDS.put(row.text("name"), row.oid("oid")));
        load("pg_type", BuiltInObjects.CLASS_TYPE);
        load("pg_proc", BuiltInObjects.CLASS_PROCEDURE);
        load("pg_operator", BuiltInObjects.CLASS_OPERATOR);
        load("pg_cast", BuiltInObjects.CLASS_CAST);
        load("pg_opfamily", BuiltInObjects.CLASS_OPERATOR_FAMILY);
        load("pg_opclass", BuiltInObjects.CLASS_OPERATOR_CLASS);
        load("pg_am", CLASS_ACCESS_METHOD);
        load("pg_ts_template", 3764);
        load("pg_ts_dict", BuiltInObjects.CLASS_TS_DICTIONARY);
    }

    private ExtensionMembers() {}

    private static void load(String table, int catalog) {
        for (var row : Seed.ofExtensions(table).rows()) {
            var member = new Member(extension(row), catalog, row.oid("oid"), row);
            BY_OID.put(member.oid, member);
            BY_EXTENSION.computeIfAbsent(member.extension, _ -> new ArrayList<>()).add(member);
        }
    }

    /// Returns the oid of the extension that brings a seed's row, or 0.
    public static int extension(Seed.Row row) {
        var name = row.extension();
        return name == null ? 0 : Objects.requireNonNull(OIDS.get(name), name);
    }

    /// Returns the member with this oid, or null if no extension brings such an object.
    public static @Nullable Member find(int oid) {
        return BY_OID.get(oid);
    }

    public static List<Member> of(int extension) {
        return Collections.unmodifiableList(BY_EXTENSION.getOrDefault(extension, List.of()));
    }

    /// Returns the installed extension that an object belongs to, or null.
    public static @Nullable Extension owner(int oid, CatalogView catalog) {
        var member = find(oid);
        return member == null ? null : catalog.extension(member.extension);
    }

    /// Returns the schema of a seeded object: that of its extension, 0 if the extension is not
    /// installed, and `otherwise` if the object belongs to no extension.
    public static int namespace(int oid, int otherwise, CatalogView catalog) {
        if (find(oid) == null) {
            return otherwise;
        }
        var installed = owner(oid, catalog);
        return installed == null ? 0 : installed.namespace();
    }

    /// Returns whether a seeded object exists, and is in a schema of the search path.
    public static boolean isOnPath(int oid, CatalogView catalog) {
        return catalog.searchPath().contains(namespace(oid, BuiltInObjects.PG_CATALOG, catalog));
    }

    /// Returns the types that an extension brings, without their array types.
    public static List<PgType> types(int extension) {
        return of(extension).stream()
                .filter(member -> member.catalog == BuiltInObjects.CLASS_TYPE)
                .map(member -> Types.get(member.oid))
                .filter(type -> !type.isArray())
                .toList();
    }
}
