package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.TextSearchObject.Kind;
import dev.mainstay.sql.error.SqlErrors;
import java.util.List;

/// Resolves the names of text search configurations, dictionaries, templates and parsers.
public final class TextSearchLookup {

    private TextSearchLookup() {}

    /// Returns the named object, or throws 42704.
    public static TextSearchObject get(
            Kind kind, List<String> names, CatalogView catalog, List<Integer> searchPath) {
        var schema = QualifiedName.of(names, catalog).schema();
        var path =
                schema == null ? searchPath : List.of(QualifiedName.namespace(schema, catalog, 0));
        var found = TextSearchObject.find(catalog, kind, path, names.getLast());
        if (found == null) {
            throw SqlErrors.undefinedObject(
                    kind.description() + " \"" + String.join(".", names) + "\" does not exist");
        }
        return found;
    }
}
