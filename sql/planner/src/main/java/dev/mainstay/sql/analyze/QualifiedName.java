package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The name of a type, function, operator or relation, with an optional schema. A database name in
/// front must be that of the current database.
public record QualifiedName(@Nullable String schema, String name) {

    public static QualifiedName of(RangeVar name, CatalogView catalog) {
        var database = name.catalogname();
        if (database != null && !database.equals(catalog.currentDatabase().name())) {
            throw inOtherDatabase('"' + name.text() + '"');
        }
        return new QualifiedName(name.schemaname(), name.relname());
    }

    /// Like [#of(List, CatalogView)], with the error that PostgreSQL has for a relation.
    public static QualifiedName ofRelation(List<String> names, CatalogView catalog) {
        if (names.size() == 3 && !names.getFirst().equals(catalog.currentDatabase().name())) {
            throw inOtherDatabase('"' + String.join(".", names) + '"');
        }
        return of(names, catalog);
    }

    /// Returns the name of the table in the name of one of its columns or triggers.
    public static QualifiedName ofParent(List<String> names, CatalogView catalog) {
        return ofRelation(names.subList(0, names.size() - 1), catalog);
    }

    private static SqlException inOtherDatabase(String name) {
        return SqlErrors.notSupported("cross-database references are not implemented: " + name);
    }

    public static QualifiedName of(List<String> names, CatalogView catalog) {
        return switch (names.size()) {
            case 1 -> new QualifiedName(null, names.getFirst());
            case 2 -> new QualifiedName(names.getFirst(), names.get(1));
            case 3 -> {
                if (!names.getFirst().equals(catalog.currentDatabase().name())) {
                    throw inOtherDatabase(String.join(".", names));
                }
                yield new QualifiedName(names.get(1), names.get(2));
            }
            default ->
                    throw SqlErrors.syntax(
                            "improper qualified name (too many dotted names): "
                                    + String.join(".", names));
        };
    }

    static int namespace(String schema, CatalogView catalog, int position) {
        var namespace = catalog.namespace(schema);
        if (namespace == null) {
            throw ObjectErrors.noSchema(schema).at(position);
        }
        return namespace.oid();
    }
}
