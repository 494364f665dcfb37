package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.Map;
import java.util.stream.Collectors;

/// Qualifies names as a catalog's search path requires.
final class VisibleNames {

    private VisibleNames() {}

    static String schema(CatalogView catalog, int namespace) {
        var schema = catalog.namespace(namespace);
        return schema == null ? "" : catalog.quote(schema.name());
    }

    /// Returns a relation's name, qualified unless the search path finds it.
    static String relation(CatalogView catalog, Relation relation) {
        var name = catalog.quote(relation.name());
        return catalog.isVisible(relation.namespace(), relation.name())
                ? name
                : schema(catalog, relation.namespace()) + "." + name;
    }

    static String options(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option -> option.getKey() + "=" + optionValue(option.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static String optionValue(String value) {
        return IdentifierQuoting.quote(value).equals(value) ? value : "'" + value + "'";
    }
}
