package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Oids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the rows and index entries that depend on the version of the text search stemmers.
public final class StoredStems {

    /// The ends of the names of the functions that make queries.
    public static final List<String> QUERY_FUNCTIONS = List.of("to_tsquery");

    /// The ends of the names of all functions that compute stems.
    public static final List<String> ALL_FUNCTIONS =
            List.of("to_tsquery", "to_tsvector", "ts_lexize", "ts_headline");

    private StoredStems() {}

    /// Returns the columns of a table whose values of `tsvector` or `tsquery` a dump holds. A
    /// restore computes all other stems again.
    public static Stream<Column> dumpedColumns(Relation table, CatalogView catalog) {
        return CatalogKeys.isUserDefined(table.oid()) && table.kind().isTable()
                ? table.columns().stream()
                        .filter(column -> !column.isGenerated() && hasStems(column, catalog))
                : Stream.empty();
    }

    public static boolean areDumped(Relation table, CatalogView catalog) {
        return dumpedColumns(table, catalog).findAny().isPresent();
    }

    private static boolean hasStems(Column column, CatalogView catalog) {
        return !column.isDropped() && hasStems(column.type(), catalog);
    }

    private static boolean hasStems(int oid, CatalogView catalog) {
        var type = catalog.requireBaseType(oid);
        if (type.isArray()) {
            return hasStems(type.element(), catalog);
        }
        var row = catalog.relationOfType(type.oid());
        return row == null
                ? type.oid() == Oids.TSVECTOR || type.oid() == Oids.TSQUERY
                : row.columns().stream().anyMatch(field -> hasStems(field, catalog));
    }

    /// Returns whether a generated column, a constraint, an index or the partition key of a table
    /// may call one of the functions.
    public static boolean areComputed(Relation table, List<String> functions, CatalogView catalog) {
        var texts = storedExpressions(table).toList();
        if (texts.isEmpty()) {
            return false;
        }
        var call = catalog.derived("callers of " + functions, () -> callOf(functions, catalog));
        return texts.stream().anyMatch(call.asPredicate());
    }

    /// Returns a pattern for the functions and all routines that call them. A routine's body is
    /// only text, so the search goes by names.
    private static Pattern callOf(List<String> functions, CatalogView catalog) {
        var others = new ArrayList<>(catalog.routines());
        var found = new ArrayList<String>();
        var open = new ArrayDeque<>(functions.stream().map(name -> name + "(?!\\w)").toList());
        while (!open.isEmpty()) {
            found.add(open.getFirst());
            var call = Pattern.compile(open.remove(), Pattern.CASE_INSENSITIVE).asPredicate();
            var callers = others.stream().filter(one -> call.test(one.source())).toList();
            others.removeAll(callers);
            callers.forEach(
                    caller -> open.add("(?<!\\w)" + Pattern.quote(caller.name()) + "(?!\\w)"));
        }
        return Pattern.compile(String.join("|", found), Pattern.CASE_INSENSITIVE);
    }

    private static Stream<String> storedExpressions(Relation table) {
        var texts = new ArrayList<@Nullable String>();
        table.columns().stream()
                .filter(Column::isGenerated)
                .forEach(column -> texts.add(column.defaultText()));
        table.constraints().forEach(constraint -> texts.add(constraint.expression()));
        for (var index : table.indexes()) {
            texts.add(index.predicate());
            index.parts().forEach(part -> texts.add(part.expression()));
        }
        var key = table.inheritance().key();
        if (key != null) {
            key.parts().forEach(part -> texts.add(part.expression()));
        }
        return texts.stream().filter(Objects::nonNull);
    }
}
