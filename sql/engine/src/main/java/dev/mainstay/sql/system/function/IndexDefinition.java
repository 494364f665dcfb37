package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.service.StoredSqlDisplay;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `pg_get_indexdef`: an index as its CREATE INDEX statement.
record IndexDefinition(
        CatalogView catalog,
        StoredSqlDisplay texts,
        Relation table,
        Index index,
        boolean isPretty) {

    /// Returns one column without its options, or an empty text if there is no such column.
    @Nullable String column(int number) {
        int keys = index.parts().size();
        if (number <= 0 || number > keys + index.included().size()) {
            return "";
        }
        return number <= keys
                ? key(index.parts().get(number - 1))
                : catalog.quote(table.column(index.included().get(number - keys - 1)).name());
    }

    /// Writes a part of a partition key, which reads like the key of a btree index.
    static String part(CatalogView catalog, StoredSqlDisplay texts, Relation table, Part part) {
        var index = Index.transientBtree("", part, false);
        var definition = new IndexDefinition(catalog, texts, table, index, false);
        return definition.key(part) + definition.attributes(0);
    }

    private String key(Part part) {
        var expression = part.expression();
        return expression == null
                ? catalog.quote(table.column(part.column()).name())
                : texts.key(expression, table, isPretty);
    }

    String statement() {
        var text = new StringBuilder(index.isKey() ? "CREATE UNIQUE INDEX " : "CREATE INDEX ");
        text.append(catalog.quote(index.name()))
                .append(table.isPartitioned() && !isPretty ? " ON ONLY " : " ON ");
        text.append(
                isPretty
                        ? VisibleNames.relation(catalog, table)
                        : VisibleNames.schema(catalog, table.namespace())
                                + "."
                                + catalog.quote(table.name()));
        return text.append(' ').append(body(false)).toString();
    }

    /// Returns the definition of the exclusion constraint that the index enforces.
    String exclusion() {
        return "EXCLUDE " + body(true);
    }

    private String body(boolean isOfConstraint) {
        var text = new StringBuilder("USING ").append(catalog.quote(index.method())).append(" (");
        for (int i = 0; i < index.parts().size(); i++) {
            text.append(i == 0 ? "" : ", ").append(key(index.parts().get(i))).append(attributes(i));
            if (isOfConstraint) {
                text.append(" WITH ").append(operator(index.exclusionOperators().get(i)));
            }
        }
        var separator = ") INCLUDE (";
        for (int included : index.included()) {
            text.append(separator).append(catalog.quote(table.column(included).name()));
            separator = ", ";
        }
        text.append(')');
        if (!index.areNullsDistinct()) {
            text.append(" NULLS NOT DISTINCT");
        }
        if (!index.options().isEmpty()) {
            text.append(" WITH (").append(VisibleNames.options(index.options())).append(')');
        }
        var predicate = index.predicate();
        if (predicate != null) {
            var condition = texts.expression(predicate, table, isPretty);
            text.append(" WHERE ").append(isOfConstraint ? "(" + condition + ")" : condition);
        }
        return text.toString();
    }

    private String operator(int oid) {
        var operator = OperatorCatalog.get(catalog, oid);
        return OperatorCatalog.isVisible(catalog, operator)
                ? operator.name()
                : "OPERATOR(%s.%s)"
                        .formatted(
                                VisibleNames.schema(catalog, operator.namespace()),
                                operator.name());
    }

    private String operatorClass(OperatorClass known) {
        int namespace = known.namespace(catalog);
        return ExtensionMembers.isOnPath(known.oid(), catalog)
                ? catalog.quote(known.name())
                : VisibleNames.schema(catalog, namespace) + "." + catalog.quote(known.name());
    }

    private String attributes(int position) {
        var part = index.parts().get(position);
        var text = new StringBuilder();
        int own =
                part.column() == 0
                        ? texts.collation(Objects.requireNonNull(part.expression()), table)
                        : table.column(part.column()).collation();
        if (part.collation() != 0 && part.collation() != own) {
            text.append(" COLLATE ").append(CollationCatalog.of(catalog).name(part.collation()));
        }
        var options =
                index.classOptions().isEmpty()
                        ? Map.<String, String>of()
                        : index.classOptions().get(position);
        var known = OperatorClass.find(part.operatorClass());
        if (known != null
                && (!options.isEmpty()
                        || !known.equals(
                                OperatorClass.findDefault(known.method(), part.type(), catalog)))) {
            text.append(' ').append(operatorClass(known));
        }
        if (!options.isEmpty()) {
            text.append(" (").append(VisibleNames.options(options)).append(')');
        }
        if (part.isDescending()) {
            text.append(part.areNullsFirst() ? " DESC" : " DESC NULLS LAST");
        } else if (part.areNullsFirst()) {
            text.append(" NULLS FIRST");
        }
        return text.toString();
    }
}
