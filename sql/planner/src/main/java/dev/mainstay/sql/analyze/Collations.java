package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Resolves the names of collations.
public final class Collations {

    private Collations() {}

    /// Returns the oid of a collation. Throws 42704 if there is none.
    public static int find(List<String> name, CatalogView catalog, int location) {
        return find(name, catalog, catalog.searchPath(), location);
    }

    /// Resolves COLLATE on a value of a type. Throws 42804 if the type takes no collation.
    static int find(AnalysisState analysis, Expression.CollateClause collate, int type) {
        int location = collate.location() + 1;
        if (type != Oids.UNKNOWN && !analysis.types.isCollatable(type)) {
            throw ObjectErrors.notCollatable(analysis.types.name(type)).at(location);
        }
        analysis.reportSchema(QualifiedName.of(collate.collname(), analysis.catalog).schema());
        return find(collate.collname(), analysis.catalog, analysis.searchPath, location);
    }

    private static int find(
            List<String> name, CatalogView catalog, List<Integer> path, int location) {
        var qualified = QualifiedName.of(name, catalog);
        var schema = qualified.schema();
        var searched =
                schema == null ? path : List.of(QualifiedName.namespace(schema, catalog, location));
        var found = CollationCatalog.of(catalog).find(searched, qualified.name());
        if (found == null) {
            throw SqlErrors.undefinedObject(
                            "collation \"%s\" for encoding \"UTF8\" does not exist"
                                    .formatted(String.join(".", name)))
                    .at(location);
        }
        return found.oid();
    }
}
