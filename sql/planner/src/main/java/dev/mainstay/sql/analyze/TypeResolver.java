package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves a [TypeName] to a type and a typmod.
public final class TypeResolver {

    /// A type with its modifier, -1 for none.
    public record Resolved(int type, int typmod) {}

    private TypeResolver() {}

    /// Resolves the name in the catalog's search path. Throws 42704 if there is no such type.
    public static Resolved resolve(TypeName name, CatalogView catalog) {
        return resolve(name, catalog, catalog.searchPath());
    }

    static Resolved resolve(TypeName name, CatalogView catalog, List<Integer> searchPath) {
        int position = name.location() + 1;
        if (name.pctType()) {
            throw SqlException.unsupported("%TYPE").at(position);
        }
        var element = find(name.names(), catalog, searchPath, position);
        if (element == null) {
            throw missing(name);
        }
        int typmod =
                name.typmods().isEmpty()
                        ? -1
                        : TypeModifiers.of(element, text(name), name.typmods(), position);
        if (name.arrayBounds().isEmpty()) {
            return new Resolved(element.oid(), typmod);
        }
        if (element.array() == 0) {
            throw missing(name);
        }
        return new Resolved(element.array(), typmod);
    }

    private static SqlException missing(TypeName name) {
        return ObjectErrors.noType(text(name)).at(name.location() + 1);
    }

    private static String text(TypeName name) {
        return String.join(".", name.names()) + (name.arrayBounds().isEmpty() ? "" : "[]");
    }

    /// Returns the type with this name, or null. Throws 3F000 if the schema does not exist.
    static @Nullable PgType find(
            List<String> names, CatalogView catalog, List<Integer> searchPath, int position) {
        var qualified = QualifiedName.of(names, catalog);
        if (Shape18.SCHEMA.equals(qualified.schema()) && AnalysisState.isStored(searchPath)) {
            return Types.ofVariant(qualified.name());
        }
        var type = inAnyShape(qualified, catalog, searchPath, position);
        var variant =
                type != null
                                && type.namespace() == BuiltInObjects.PG_CATALOG
                                && searchPath.contains(Shape18.PATH_MARK)
                        ? Types.ofVariant(type.name())
                        : null;
        return variant == null ? type : variant;
    }

    private static @Nullable PgType inAnyShape(
            QualifiedName qualified, CatalogView catalog, List<Integer> searchPath, int position) {
        var schema = qualified.schema();
        if (schema != null) {
            return catalog.type(
                    QualifiedName.namespace(schema, catalog, position), qualified.name());
        }
        for (int namespace : searchPath) {
            var type = catalog.type(namespace, qualified.name());
            if (type != null) {
                return type;
            }
        }
        return null;
    }
}
