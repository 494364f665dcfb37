package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;

/// What the rules of analysis ask about types. Oid 0 stands for "none" in answers.
final class TypeCatalog {

    private final CatalogView catalog;

    TypeCatalog(CatalogView catalog) {
        this.catalog = catalog;
    }

    PgType type(int oid) {
        var type = catalog.type(oid);
        if (type == null) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "type with OID " + Integer.toUnsignedString(oid) + " does not exist");
        }
        return type;
    }

    /// The type as error messages show it.
    String name(int oid) {
        return oid == 0 ? "-" : TypeNames.format(type(oid));
    }

    /// The same with its length.
    String name(int oid, int typmod) {
        return TypeNames.format(type(oid), typmod);
    }

    /// What a domain is made of in the end; any other type itself.
    int base(int oid) {
        var type = type(oid);
        while (type.kind() == TypeKind.DOMAIN) {
            type = type(type.base());
        }
        return type.oid();
    }

    /// The typmod that goes with [#base]: a domain's own, else the given one.
    int baseTypmod(int oid, int typmod) {
        var type = type(oid);
        int found = typmod;
        while (type.kind() == TypeKind.DOMAIN) {
            found = type.baseTypmod();
            type = type(type.base());
        }
        return found;
    }

    /// The type of a true array's elements.
    int element(int oid) {
        var type = type(oid);
        // Those of fixed length, as point, are no arrays; int2vector and record[] are.
        return type.length() == -1 ? type.element() : 0;
    }

    /// As [#element], also through a domain.
    int baseElement(int oid) {
        return element(base(oid));
    }

    int arrayOf(int oid) {
        return type(oid).array();
    }

    TypeCategory category(int oid) {
        return type(oid).category();
    }

    /// Whether the type is the one to prefer in this category; 0 is any.
    boolean isPreferred(TypeCategory category, int oid) {
        var type = type(oid);
        return (category == TypeCategory.NONE || category == type.category()) && type.isPreferred();
    }

    /// Whether values are rows of a named type.
    boolean isComposite(int oid) {
        return type(base(oid)).kind() == TypeKind.COMPOSITE;
    }

    boolean isCompositeArray(int oid) {
        int element = element(oid);
        return element != 0 && isComposite(element);
    }

    boolean isEnum(int oid) {
        return type(oid).kind() == TypeKind.ENUM;
    }

    boolean isArrayOrItsDomain(int oid) {
        return baseElement(oid) != 0;
    }

    boolean isCollatable(int oid) {
        int element = baseElement(oid);
        return switch (element == 0 ? base(oid) : base(element)) {
            case Oids.TEXT, Oids.VARCHAR, Oids.BPCHAR, Oids.NAME -> true;
            default -> false;
        };
    }

    static boolean isPolymorphic(int oid) {
        return switch (oid) {
            case Oids.ANYELEMENT,
                    Oids.ANYARRAY,
                    Oids.ANYNONARRAY,
                    Oids.ANYENUM,
                    Oids.ANYRANGE,
                    Oids.ANYMULTIRANGE,
                    Oids.ANYCOMPATIBLE,
                    Oids.ANYCOMPATIBLEARRAY,
                    Oids.ANYCOMPATIBLENONARRAY,
                    Oids.ANYCOMPATIBLERANGE,
                    Oids.ANYCOMPATIBLEMULTIRANGE ->
                    true;
            default -> false;
        };
    }
}
