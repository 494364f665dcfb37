package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.catalog.Relation.Part;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.service.StoredSqlDisplay;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.HashMap;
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

    /// The operator classes that must be named, because they are no type's default.
    private static final Map<Integer, String> NAMED_CLASSES = new HashMap<>();

    static {
        for (var row : Seed.of("pg_opclass").rows()) {
            if (!row.isTrue("opcdefault")) {
                NAMED_CLASSES.put(row.oid("oid"), row.text("opcname"));
            }
        }
    }

    /// Returns one column without its options, or an empty text if there is no such column.
    @Nullable String column(int number) {
        int keys = index.parts().size();
        if (number <= 0 || number > keys + index.included().size()) {
            return "";
        }
        return number <= keys
                ? key(index.parts().get(number - 1))
                : IdentifierQuoting.quote(
                        table.column(index.included().get(number - keys - 1)).name());
    }

    private String key(Part part) {
        var expression = part.expression();
        return expression == null
                ? IdentifierQuoting.quote(table.column(part.column()).name())
                : texts.key(expression, table, isPretty);
    }

    String statement() {
        var text = new StringBuilder(index.isUnique() ? "CREATE UNIQUE INDEX " : "CREATE INDEX ");
        text.append(IdentifierQuoting.quote(index.name())).append(" ON ");
        text.append(
                isPretty
                        ? VisibleNames.relation(catalog, table)
                        : VisibleNames.schema(catalog, table.namespace())
                                + "."
                                + IdentifierQuoting.quote(table.name()));
        text.append(" USING btree (");
        var separator = "";
        for (var part : index.parts()) {
            text.append(separator).append(key(part)).append(attributes(part));
            separator = ", ";
        }
        separator = ") INCLUDE (";
        for (int included : index.included()) {
            text.append(separator).append(IdentifierQuoting.quote(table.column(included).name()));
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
            text.append(" WHERE ").append(texts.expression(predicate, table, isPretty));
        }
        return text.toString();
    }

    private String attributes(Part part) {
        var text = new StringBuilder();
        int own =
                part.column() == 0
                        ? texts.collation(Objects.requireNonNull(part.expression()), table)
                        : table.column(part.column()).collation();
        if (part.collation() != 0 && part.collation() != own) {
            text.append(" COLLATE ").append(CollationCatalog.of(catalog).name(part.collation()));
        }
        var named = NAMED_CLASSES.get(part.operatorClass());
        if (named != null) {
            text.append(' ').append(named);
        }
        if (part.isDescending()) {
            text.append(part.areNullsFirst() ? " DESC" : " DESC NULLS LAST");
        } else if (part.areNullsFirst()) {
            text.append(" NULLS FIRST");
        }
        return text.toString();
    }
}
