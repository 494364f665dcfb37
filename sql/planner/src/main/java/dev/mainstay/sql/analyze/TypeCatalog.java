package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;

/// Answers the analyzer's questions about types. A result of 0 means that there is no such type.
final class TypeCatalog {

    final CatalogView catalog;

    TypeCatalog(CatalogView catalog) {
        this.catalog = catalog;
    }

    PgType type(int oid) {
        var type = catalog.type(oid);
        if (type == null) {
            throw ObjectErrors.noTypeWithOid(Integer.toUnsignedLong(oid));
        }
        return type;
    }

    /// Returns the type's name as error messages show it.
    String name(int oid) {
        return oid == 0 ? "-" : TypeNames.format(type(oid));
    }

    /// Returns the type's name with its typmod.
    String name(int oid, int typmod) {
        return TypeNames.format(type(oid), typmod);
    }

    /// Returns the base type of a domain, through nested domains; any other type is its own base.
    int base(int oid) {
        return type(oid).baseType(this::type).oid();
    }

    /// Returns the typmod that goes with [#base]: a domain's own, or else `typmod`.
    int baseTypmod(int oid, int typmod) {
        return type(oid).baseTypmod(typmod, this::type);
    }

    /// Returns the element type of a true array, or 0.
    int element(int oid) {
        var type = type(oid);
        // Fixed-length types such as point are not arrays; int2vector and record[] are.
        return type.length() == -1 ? type.element() : 0;
    }

    /// Returns the element type of an array or of a domain over one, or 0.
    int baseElement(int oid) {
        return element(base(oid));
    }

    int arrayOf(int oid) {
        return type(oid).array();
    }

    TypeCategory category(int oid) {
        return type(oid).category();
    }

    /// Returns true for the preferred type of `category`. NONE matches any category.
    boolean isPreferred(TypeCategory category, int oid) {
        var type = type(oid);
        return (category == TypeCategory.NONE || category == type.category()) && type.isPreferred();
    }

    /// Returns true for a composite type or a domain over one.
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
        return CollationCatalog.of(catalog).ofType(oid) != 0;
    }
}
