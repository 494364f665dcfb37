package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The name of a type, function, operator or relation, with an optional schema. A database name in
/// front must be that of the current database.
record QualifiedName(@Nullable String schema, String name) {

    static QualifiedName of(List<String> names, CatalogView catalog) {
        return switch (names.size()) {
            case 1 -> new QualifiedName(null, names.getFirst());
            case 2 -> new QualifiedName(names.getFirst(), names.get(1));
            case 3 -> {
                if (!names.getFirst().equals(catalog.currentDatabase().name())) {
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cross-database references are not implemented: "
                                    + String.join(".", names));
                }
                yield new QualifiedName(names.get(1), names.get(2));
            }
            default ->
                    throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "improper qualified name (too many dotted names): "
                                    + String.join(".", names));
        };
    }

    static int namespace(String schema, CatalogView catalog, int position) {
        var namespace = catalog.namespace(schema);
        if (namespace == null) {
            throw new SqlException(
                            SqlState.INVALID_SCHEMA_NAME,
                            "schema \"" + schema + "\" does not exist")
                    .at(position);
        }
        return namespace.oid();
    }
}
