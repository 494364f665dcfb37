package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// An extension that is installed.
///
/// @param isAscii whether the database's default collation knows only ASCII, as `citext` then does
/// @param isPinned whether its control file forbids SET SCHEMA
/// @param requires the oids of the extensions that it needs
/// @param noRelocate those of `requires` that must stay in their schemas
/// @param configTables the members whose rows belong to the user, and so into a dump
@Copyable
public record Extension(
        int oid,
        String name,
        int namespace,
        int owner,
        String version,
        boolean isAscii,
        boolean isPinned,
        List<Integer> requires,
        List<Integer> noRelocate,
        List<ConfigTable> configTables)
        implements CatalogObject, ExtensionBuilder.With {

    /// @param condition the WHERE clause for the rows to dump; empty for all rows
    public record ConfigTable(int oid, String condition) {}

    /// The first oid of the built-in extensions that CREATE EXTENSION installs. It must not be
    /// below 16384: pg_dump takes such an extension for built in, and leaves it out of the dump.
    public static final int FIRST_OID = 2_000_000_000;

    /// The number that stands for [#FIRST_OID] in stored keys and values.
    private static final int FIRST_STORED = 13_590;

    public Extension(int oid, String name, int namespace, int owner, String version) {
        this(oid, name, namespace, owner, version, false, false, List.of(), List.of(), List.of());
    }

    /// Returns the stored extensions, which are all but the preinstalled ones.
    public static List<Extension> all(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.EXTENSION).stream()
                .map(Extension.class::cast)
                .toList();
    }

    /// Returns false for an extension that was installed from a control file.
    public boolean isBuiltIn() {
        return oid >= FIRST_OID || CatalogKeys.isBuiltIn(oid);
    }

    /// Returns a copy with further tables to dump, or with other conditions for those that it has.
    public Extension withConfigTablesAdded(Map<Integer, String> conditions) {
        var tables = new LinkedHashMap<Integer, ConfigTable>();
        configTables.forEach(table -> tables.put(table.oid, table));
        conditions.forEach(
                (table, condition) -> tables.put(table, new ConfigTable(table, condition)));
        return withConfigTables(List.copyOf(tables.values()));
    }

    public Extension with(int newNamespace, int newOwner) {
        return withNamespace(newNamespace).withOwner(newOwner);
    }

    @Override
    public Key key() {
        return key(oid);
    }

    /// Returns the key that the store has while a database has an extension.
    public static byte[] storedKey(int database, int oid) {
        return CatalogKeys.stored(database, key(oid)).bytes();
    }

    static Key key(int oid) {
        return CatalogKeys.object(CatalogPrefix.EXTENSION, toStored(oid));
    }

    static int toStored(int oid) {
        return oid >= FIRST_OID ? oid - FIRST_OID + FIRST_STORED : oid;
    }

    static int fromStored(int number) {
        return number >= FIRST_STORED && CatalogKeys.isBuiltIn(number)
                ? number - FIRST_STORED + FIRST_OID
                : number;
    }

    void write(CatalogFieldWriter to) {
        to.number(toStored(oid))
                .text(name)
                .number(namespace)
                .number(owner)
                .text(version)
                .section()
                .flag(isAscii)
                .section()
                .flag(isPinned)
                .numbers(requires)
                .numbers(noRelocate)
                .list(configTables, (sink, table) -> sink.number(table.oid).text(table.condition));
    }

    static Extension read(CatalogFieldReader from) {
        return new Extension(
                fromStored(from.number()),
                from.text(),
                from.number(),
                from.number(),
                from.text(),
                from.flag(),
                from.flag(),
                from.numbers(),
                from.numbers(),
                from.list(table -> new ConfigTable(table.number(), table.text())));
    }
}
