package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;
import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.error.SqlErrors;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks that the expressions of a table that has come back use the objects that they used before.
/// The right name is not enough for that, because a newer overload may fit a call better.
record UsedObjects(UndoContext context, DroppedTable dropped) {

    /// Refuses a table whose policy reads a column that another table has lost since.
    void checkColumns() {
        var today = context.today();
        for (var use : dropped.table().references()) {
            boolean isColumn = use.catalog() == BuiltInObjects.CLASS_RELATION && use.column() > 0;
            var other = isColumn ? today.relation(use.object()) : null;
            if (other != null && other.column(use.column()).isDropped()) {
                var old = requireNonNull(dropped.past().catalog().relation(other.oid()));
                throw SqlErrors.wrongState(
                        "table \"%s\" uses column \"%s\" of \"%s\", which has been dropped"
                                .formatted(
                                        dropped.table().name(),
                                        old.column(use.column()).name(),
                                        other.name()));
            }
        }
    }

    /// Call it when the table has come back.
    void check() {
        var old = dropped.table();
        var now = dropped.successor(context);
        var parts = parts(now);
        parts(old)
                .forEach((name, part) -> {
                    var successor = parts.get(name);
                    if (successor != null && !isSame(uses(old, part), uses(now, successor))) {
                        throw SqlErrors.wrongState(
                                        "%s of table \"%s\" would use another function, operator or relation than before"
                                                .formatted(name, old.name()))
                                .withHint("Rename the newer object of the same name first.");
                    }
                });
    }

    /// Returns the numbers by which references name the table's own parts, by their descriptions.
    private static Map<String, Integer> parts(Relation table) {
        var parts = new TreeMap<>(Map.of("the partition key", table.oid()));
        UndoContext.columns(table).stream()
                .filter(column -> column.defaultText() != null)
                .forEach(column -> parts.put("column " + quote(column.name()), column.number()));
        table.constraints().forEach(one -> parts.put("constraint " + quote(one.name()), one.oid()));
        table.indexes().forEach(one -> parts.put("index " + quote(one.name()), one.oid()));
        table.triggers().forEach(one -> parts.put("trigger " + quote(one.name()), one.oid()));
        table.rowSecurity()
                .policies()
                .forEach(one -> parts.put("policy " + quote(one.name()), one.oid()));
        parts.values().removeIf(part -> table.inheritance().parentPart(part) != 0);
        return parts;
    }

    private static Set<ObjectAddress> uses(Relation table, int part) {
        return table.references().stream()
                .filter(use -> use.dependent() == part)
                .map(use -> new ObjectAddress(use.catalog(), use.object(), 0))
                .collect(Collectors.toSet());
    }

    /// A dropped object may have a successor. One that still exists must be used again.
    private boolean isSame(Set<ObjectAddress> before, Set<ObjectAddress> after) {
        return before.stream().filter(this::exists).allMatch(after::contains)
                && functions(after) <= functions(before);
    }

    private static long functions(Set<ObjectAddress> uses) {
        return uses.stream().filter(use -> use.catalog() == BuiltInObjects.CLASS_PROCEDURE).count();
    }

    private boolean exists(ObjectAddress use) {
        var today = context.today();
        return switch (use.catalog()) {
            case BuiltInObjects.CLASS_RELATION -> today.relation(use.object()) != null;
            case BuiltInObjects.CLASS_PROCEDURE -> today.routine(use.object()) != null;
            case BuiltInObjects.CLASS_OPERATOR -> UserOperator.find(today, use.object()) != null;
            default -> false;
        };
    }
}
