package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TextCodec;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the collations of a catalog, and the collators by which values of its types are ordered.
public final class CollationCatalog {

    /// `pg_type.typcollation` of the built-in types that have one.
    private static final Map<Integer, Integer> OF_TYPES = ofTypes();

    private final CatalogView catalog;
    private @Nullable Collator ofDatabase;

    private CollationCatalog(CatalogView catalog) {
        this.catalog = catalog;
    }

    /// Returns an instance for one thread.
    public static CollationCatalog of(CatalogView catalog) {
        return new CollationCatalog(catalog);
    }

    private static Map<Integer, Integer> ofTypes() {
        var found = new HashMap<Integer, Integer>();
        for (var row : Seed.of("pg_type").rows()) {
            if (row.oid("typcollation") != 0) {
                found.put(row.oid("oid"), row.oid("typcollation"));
            }
        }
        return Map.copyOf(found);
    }

    public @Nullable Collation find(int oid) {
        return Collation.isUserDefined(oid)
                ? (Collation) catalog.object(Collation.key(oid))
                : PredefinedCollations.of(oid);
    }

    /// Returns a collation, or throws 42704.
    public Collation get(int oid) {
        var found = find(oid);
        if (found == null) {
            throw SqlErrors.undefinedObject(
                    "collation with OID " + Integer.toUnsignedString(oid) + " does not exist");
        }
        return found;
    }

    public @Nullable Collation find(int namespace, String name) {
        var predefined =
                namespace == BuiltInObjects.PG_CATALOG ? PredefinedCollations.named(name) : null;
        return predefined != null && !Collation.isNewer(predefined.oid())
                ? predefined
                : userDefined().stream()
                        .filter(one -> one.namespace() == namespace && one.name().equals(name))
                        .findAny()
                        .orElse(predefined);
    }

    public List<Collation> userDefined() {
        return catalog.objects(CatalogPrefix.COLLATION).stream()
                .map(Collation.class::cast)
                .toList();
    }

    /// Returns the first collation of this name in the schemas, or null. One that
    /// [Collation#isNewer] comes last.
    public @Nullable Collation find(List<Integer> searchPath, String name) {
        Collation newer = null;
        for (int namespace : searchPath) {
            var found = find(namespace, name);
            if (found != null && !Collation.isNewer(found.oid())) {
                return found;
            }
            newer = found == null ? newer : found;
        }
        return newer;
    }

    public boolean isVisible(Collation collation) {
        return collation.equals(find(catalog.searchPath(), collation.name()));
    }

    /// Returns the quoted name of a collation, with its schema if the search path does not find it.
    /// Returns null if there is no such collation.
    public @Nullable String name(int oid) {
        var found = find(oid);
        var schema = found == null ? null : catalog.namespace(found.namespace());
        if (found == null || schema == null) {
            return null;
        }
        var name = IdentifierQuoting.quote(found.name());
        return isVisible(found) ? name : IdentifierQuoting.quote(schema.name()) + "." + name;
    }

    /// Returns the collation that values of a type have unless another is given, or 0 if the type
    /// takes no collation.
    public int ofType(int oid) {
        if (oid >= 0 && oid < CatalogKeys.FIRST_OID) {
            return OF_TYPES.getOrDefault(oid, 0);
        }
        var type = catalog.type(oid);
        if (type == null) {
            return 0;
        }
        if (type.kind() == TypeKind.DOMAIN) {
            var domain = catalog.userType(oid);
            return domain == null ? ofType(type.base()) : domain.collation();
        }
        return type.isArray()
                ? ofType(type.element())
                : type.codec() instanceof TextCodec ? Collation.DEFAULT : 0;
    }

    /// Returns the collator of the database's default collation.
    public Collator ofDatabase() {
        var known = ofDatabase;
        if (known == null) {
            var database = catalog.database(catalog.databaseOid());
            known = database == null ? Collator.C : database.collator();
            ofDatabase = known;
        }
        return known;
    }

    /// Returns the collator of a collation. The oid 0 stands for collations in conflict.
    public Collator collator(int collation) {
        return switch (collation) {
            case 0 -> Collator.INDETERMINATE;
            case Collation.DEFAULT -> ofDatabase();
            case Collation.C -> Collator.C;
            default -> get(collation).collator();
        };
    }

    /// Returns whether the collations of this database follow their LC_CTYPE: see [CtypeMark].
    public boolean obeysCtype() {
        return catalog.obeysCtype(catalog.databaseOid());
    }

    /// Returns the collator that decides about case and character classes under a collation. For
    /// libc that is the one of LC_CTYPE, which may differ from the one that orders.
    public Collator ctype(int collation) {
        var found = collation == 0 || collation == Collation.DEFAULT ? null : get(collation);
        if (found != null && found.provider() == Collation.BUILTIN) {
            return BuiltinLocales.ctype(found.locale());
        }
        if (collation == 0 || !obeysCtype()) {
            return collator(collation);
        }
        if (found != null) {
            return found.provider() == Collation.ICU
                    ? found.collator()
                    : LibcLocales.ctype(found.ctype());
        }
        var database = catalog.database(catalog.databaseOid());
        return database == null || database.icuLocale() != null
                ? ofDatabase()
                : LibcLocales.ctype(database.ctype());
    }

    /// Returns whether the default collation knows only the letters of ASCII.
    public boolean isDefaultAscii() {
        return catalog.hasAsciiCtype() && ctype(Collation.DEFAULT).isAscii();
    }

    /// Returns the collator that orders the values of a type. As in PostgreSQL, the fields of a
    /// composite type have their own collations, and the strings in `jsonb` the database's.
    ///
    /// @param collation ignored if the type takes none
    public Collator collator(int typeOid, int collation) {
        if (ofType(typeOid) != 0) {
            return collator(collation);
        }
        var type = catalog.type(typeOid);
        if (type == null) {
            return Collator.C;
        }
        if (typeOid == Oids.JSONB || typeOid == Oids.RECORD || typeOid == Oids._RECORD) {
            return ofDatabase();
        }
        if (type.kind() == TypeKind.DOMAIN || type.isArray()) {
            return collator(type.kind() == TypeKind.DOMAIN ? type.base() : type.element(), 0);
        }
        var fields = type.kind() == TypeKind.COMPOSITE ? catalog.relation(type.relation()) : null;
        return fields == null
                ? Collator.C
                : Collator.ofRow(
                        fields.columns().stream()
                                .filter(field -> !field.isDropped())
                                .map(this::collator)
                                .toList());
    }

    public Collator collator(Column column) {
        return collator(column.type(), collation(column));
    }

    /// Returns a column's collation, or 0 if its type takes none.
    public int collation(Column column) {
        return column.collation() == 0 ? ofType(column.type()) : column.collation();
    }
}
