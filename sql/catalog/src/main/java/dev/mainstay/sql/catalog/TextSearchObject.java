package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A text search configuration, dictionary, template or parser. Users make only the first two
/// kinds; [BuiltInTextSearch] has the objects that are not stored.
///
/// @param parent the parser of a configuration, or the template of a dictionary; else 0
/// @param options a dictionary's options, as `pg_ts_dict` shows them
/// @param mapping a configuration's dictionaries, by the number of the token type
public record TextSearchObject(
        int oid,
        Kind kind,
        int namespace,
        String name,
        int owner,
        int parent,
        @Nullable String options,
        Map<Integer, List<Integer>> mapping)
        implements CatalogObject {

    /// The kinds of objects, each with names of its own.
    public enum Kind {
        CONFIGURATION(BuiltInObjects.CLASS_TS_CONFIGURATION),
        DICTIONARY(BuiltInObjects.CLASS_TS_DICTIONARY),
        TEMPLATE(3764),
        PARSER(3601);

        private final int catalog;

        Kind(int catalog) {
            this.catalog = catalog;
        }

        /// Returns the oid of the system catalog that lists the kind.
        public int catalog() {
            return catalog;
        }

        /// Returns the kind that a system catalog lists, or null.
        public static @Nullable Kind ofCatalog(int oid) {
            return Arrays.stream(values())
                    .filter(kind -> kind.catalog == oid)
                    .findAny()
                    .orElse(null);
        }

        /// Returns the kind that a type such as regconfig names, or null.
        public static @Nullable Kind ofType(int oid) {
            return oid == Oids.REGCONFIG
                    ? CONFIGURATION
                    : oid == Oids.REGDICTIONARY ? DICTIONARY : null;
        }

        /// Returns the name under which the catalog reserves the name of an object of this kind.
        public String reservedName(String name) {
            return catalog + " " + name;
        }

        /// Returns the kind as messages name it.
        public String description() {
            return "text search " + name().toLowerCase(Locale.ROOT);
        }
    }

    public TextSearchObject {
        mapping = Collections.unmodifiableMap(new TreeMap<>(mapping));
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.TEXT_SEARCH, oid);
    }

    public ObjectAddress address() {
        return new ObjectAddress(kind.catalog, oid, 0);
    }

    /// Returns the distinct dictionaries of a configuration.
    public List<Integer> dictionaries() {
        return mapping.values().stream().flatMap(List::stream).distinct().toList();
    }

    public TextSearchObject with(int newNamespace, String newName, int newOwner) {
        return new TextSearchObject(
                oid, kind, newNamespace, newName, newOwner, parent, options, mapping);
    }

    public TextSearchObject with(
            @Nullable String newOptions, Map<Integer, List<Integer>> newMapping) {
        return new TextSearchObject(
                oid, kind, namespace, name, owner, parent, newOptions, newMapping);
    }

    /// Returns the object with this oid, or null.
    public static @Nullable TextSearchObject find(CatalogView catalog, int oid) {
        var builtIn = BuiltInTextSearch.find(catalog, oid);
        return builtIn != null
                ? builtIn
                : (TextSearchObject)
                        catalog.object(CatalogKeys.object(CatalogPrefix.TEXT_SEARCH, oid));
    }

    /// Returns the object of a kind with this oid, or null.
    public static @Nullable TextSearchObject find(CatalogView catalog, Kind kind, int oid) {
        var found = find(catalog, oid);
        return found != null && found.kind == kind ? found : null;
    }

    /// Returns the object of this name in the first of some schemas that has one, or null.
    public static @Nullable TextSearchObject find(
            CatalogView catalog, Kind kind, List<Integer> path, String name) {
        var named = all(catalog, kind).stream().filter(object -> object.name.equals(name)).toList();
        for (int namespace : path) {
            for (var object : named) {
                if (object.namespace == namespace) {
                    return object;
                }
            }
        }
        return null;
    }

    /// Returns the built-in and the stored objects of a kind.
    public static List<TextSearchObject> all(CatalogView catalog, Kind kind) {
        return catalog.retained(
                kind.name() + " of text search",
                () ->
                        Stream.concat(
                                        BuiltInTextSearch.all(catalog),
                                        catalog.objects(CatalogPrefix.TEXT_SEARCH).stream()
                                                .map(TextSearchObject.class::cast))
                                .filter(object -> object.kind == kind)
                                .toList());
    }

    /// Returns the name, with its schema unless a search path finds this object by its name alone.
    public String displayName(CatalogView catalog, List<Integer> path) {
        var schema = isVisible(catalog, path) ? null : catalog.namespace(namespace);
        return (schema == null ? "" : IdentifierQuoting.quote(schema.name()) + ".")
                + IdentifierQuoting.quote(name);
    }

    public boolean isVisible(CatalogView catalog, List<Integer> path) {
        var found = find(catalog, kind, path, name);
        return found != null && found.oid == oid;
    }

    /// Encodes the object. Part of the disk format: the order of the fields never changes.
    void write(CatalogFieldWriter to) {
        to.number(oid)
                .number(kind.catalog)
                .number(namespace)
                .text(name)
                .number(owner)
                .number(parent)
                .optional(options)
                .list(
                        mapping.entrySet(),
                        (out, entry) -> out.number(entry.getKey()).numbers(entry.getValue()));
    }

    static TextSearchObject read(CatalogFieldReader from) {
        return new TextSearchObject(
                from.number(),
                Objects.requireNonNull(Kind.ofCatalog(from.number())),
                from.number(),
                from.text(),
                from.number(),
                from.number(),
                from.optional(),
                from.list(in -> Map.entry(in.number(), in.numbers())).stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }
}
