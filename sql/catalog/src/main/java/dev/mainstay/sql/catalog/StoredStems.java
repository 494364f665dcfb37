package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.IdentifierQuoting;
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

    /// Returns whether a relation's rows or index entries may hold stems.
    public static boolean areIn(Relation table, CatalogView catalog) {
        return areInColumns(table, catalog) || areComputed(table, ALL_FUNCTIONS, catalog);
    }

    /// Returns whether a relation stores values of `tsvector` or `tsquery`.
    public static boolean areInColumns(Relation table, CatalogView catalog) {
        return storesRows(table) && haveStems(table.columns(), catalog);
    }

    private static boolean storesRows(Relation table) {
        return CatalogKeys.isUserDefined(table.oid())
                && (table.kind().isTable() || table.kind() == RelationKind.MATERIALIZED_VIEW);
    }

    private static boolean haveStems(List<Column> columns, CatalogView catalog) {
        return columns.stream()
                .anyMatch(column -> !column.isDropped() && hasStems(column.type(), catalog));
    }

    private static boolean hasStems(int oid, CatalogView catalog) {
        var type = catalog.requireBaseType(oid);
        if (type.isArray()) {
            return hasStems(type.element(), catalog);
        }
        var row = catalog.relationOfType(type.oid());
        return row == null
                ? type.oid() == Oids.TSVECTOR || type.oid() == Oids.TSQUERY
                : haveStems(row.columns(), catalog);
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

    /// Checks that the script of a dump may fill a relation: that its searches will find what they
    /// found in the dumped database.
    ///
    /// pg_dump 15 and 16 write only the stems of 15. Later versions dump servers of either kind,
    /// and no statement of their scripts says which, so the database's owner must have named the
    /// stemmers.
    ///
    /// @param isNewerDump whether the script comes from pg_dump or pg_restore 17 or later
    public static void checkRestore(Relation table, boolean isNewerDump, CatalogView catalog) {
        var database = catalog.currentDatabase();
        boolean fits =
                (isNewerDump || database.findsBothStems())
                        ? database.areStemsChosen()
                        : !database.hasStems18();
        if (fits || !areIn(table, catalog)) {
            return;
        }
        var set =
                "ALTER DATABASE %s SET %s"
                        .formatted(
                                IdentifierQuoting.quote(database.name()),
                                PgDatabase.STEMMER_VERSION);
        var message =
                isNewerDump
                        ? "the dump does not say which text search stemmers \"%s\" needs"
                        : "\"%s\" needs the text search stemmers of PostgreSQL 15";
        var choice =
                isNewerDump ? " = 18 for a dump of PostgreSQL 18, or = 15 for 15 to 17" : " = 15";
        throw SqlErrors.wrongState(message.formatted(table.name()))
                .withDetail("Under other stemmers, searches would miss rows.")
                .withHint(
                        "Run "
                                + set
                                + choice
                                + ", and load the dump again. If the dump creates its database, set"
                                + " the value for template0.");
    }
}
