package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Constraint.ForeignKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.service.StoredSqlDisplay;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// `pg_get_constraintdef`: a constraint as ALTER TABLE … ADD CONSTRAINT would write it.
record ConstraintDefinition(CatalogView catalog, StoredSqlDisplay texts, boolean isPretty) {

    String of(Relation table, Constraint constraint) {
        var text = new StringBuilder(body(table, constraint));
        if (constraint.isDeferrable()) {
            text.append(" DEFERRABLE");
        }
        if (constraint.isDeferred()) {
            text.append(" INITIALLY DEFERRED");
        }
        if (!constraint.isValidated()) {
            text.append(constraint.isEnforced() ? " NOT VALID" : " NOT ENFORCED");
        }
        return text.toString();
    }

    private String body(Relation table, Constraint constraint) {
        if (constraint.kind() == ConstraintKind.EXCLUSION) {
            return new IndexDefinition(
                            catalog,
                            texts,
                            table,
                            Objects.requireNonNull(table.index(constraint.index())),
                            isPretty)
                    .exclusion();
        }
        var foreign = constraint.foreign();
        if (foreign != null) {
            return "FOREIGN KEY "
                    + columns(table, constraint.columns(), foreign)
                    + references(table, foreign);
        }
        var check = constraint.expression();
        if (check != null) {
            return "CHECK ("
                    + texts.expression(check, table, isPretty)
                    + ")"
                    + (constraint.isNoInherit() ? " NO INHERIT" : "");
        }
        var index = table.index(constraint.index());
        var text = constraint.kind() == ConstraintKind.PRIMARY_KEY ? "PRIMARY KEY " : "UNIQUE ";
        if (index != null && !index.areNullsDistinct()) {
            text += "NULLS NOT DISTINCT ";
        }
        text +=
                columns(
                        table,
                        constraint.columns(),
                        index != null && index.isTemporal() ? "%s WITHOUT OVERLAPS" : "%s");
        return index == null || index.included().isEmpty()
                ? text
                : text + " INCLUDE " + columns(table, index.included());
    }

    private String columns(Relation table, List<Integer> numbers) {
        return columns(table, numbers, "%s");
    }

    private String columns(Relation table, List<Integer> numbers, ForeignKey key) {
        return columns(table, numbers, key.hasPeriod() ? "PERIOD %s" : "%s");
    }

    /// @param last the format of the last column
    private String columns(Relation table, List<Integer> numbers, String last) {
        return IntStream.range(0, numbers.size())
                .mapToObj(i ->
                        (i == numbers.size() - 1 ? last : "%s")
                                .formatted(catalog.quote(table.column(numbers.get(i)).name())))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private String references(Relation table, ForeignKey foreign) {
        var parent = catalog.relation(foreign.table());
        if (parent == null) {
            return "";
        }
        var text =
                new StringBuilder(" REFERENCES ")
                        .append(VisibleNames.relation(catalog, parent))
                        .append(columns(parent, foreign.columns(), foreign));
        if (foreign.match() == ForeignKeyMatch.FULL) {
            text.append(" MATCH FULL");
        }
        if (foreign.onUpdate() != ForeignKeyAction.NO_ACTION) {
            text.append(" ON UPDATE ").append(action(foreign.onUpdate()));
        }
        if (foreign.onDelete() != ForeignKeyAction.NO_ACTION) {
            text.append(" ON DELETE ").append(action(foreign.onDelete()));
            if (!foreign.setColumns().isEmpty()) {
                text.append(' ').append(columns(table, foreign.setColumns()));
            }
        }
        return text.toString();
    }

    private static String action(ForeignKeyAction action) {
        return switch (action) {
            case RESTRICT -> "RESTRICT";
            case CASCADE -> "CASCADE";
            case SET_NULL -> "SET NULL";
            case NO_ACTION, SET_DEFAULT -> "SET DEFAULT";
        };
    }
}
