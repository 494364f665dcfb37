package dev.mainstay.sql.ddl.database;

import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.Feature;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps imported text search vectors findable. Neither a vector nor a dump says which stemmers
/// have made it: pg_dump 18 dumps older servers too. So after an import, queries look for the stems
/// of both versions until the owner chooses one.
public final class ImportedStems {

    private ImportedStems() {}

    /// Returns whether imported values of these columns may have stems that queries do not look
    /// for. Only a database with the stems of 15, in a session with the rules of 15, is taken to
    /// get its own kind.
    public static boolean mayDiffer(List<Column> columns, CatalogView catalog, DdlRules rules) {
        var database = catalog.currentDatabase();
        return !database.areStemsChosen()
                && !database.findsBothStems()
                && (database.hasStems18() || rules.isAtLeast(DdlRules.V17))
                && haveStems(columns, catalog);
    }

    private static boolean haveStems(List<Column> columns, CatalogView catalog) {
        return columns.stream()
                .anyMatch(column ->
                        !column.isDropped()
                                && !column.isGenerated()
                                && hasStems(column.type(), catalog));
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

    /// Lets the database's queries look for both stems if nothing forbids that, and warns either
    /// way. Returns whether the queries now do.
    public static boolean searchBoth(Relation table, DdlContext context) {
        return DdlRunner.run(context, ddl -> searchBoth(table, ddl) ? 1 : 0) == 1;
    }

    private static boolean searchBoth(Relation table, DdlStatement ddl) {
        var database = ddl.view().currentDatabase();
        if (database.findsBothStems() || database.areStemsChosen()) {
            // A concurrent statement has come first.
            return false;
        }
        // The change reaches every session. Even a reader can fill a temporary table, and only the
        // database's owner may change which rows a policy shows.
        boolean isOwner = ddl.permissions().hasPrivilegesOf(database.owner());
        boolean isAllowed =
                ddl.context.transaction().store().allows(Feature.STEMMERS_18)
                        && (isOwner || table.session() == 0)
                        && (isOwner || !makesQueries(ddl.view(), ImportedStems::policies))
                        && !makesQueries(ddl.view(), ImportedStems::storedExpressions);
        if (isAllowed) {
            ddl.put(database.withFindsBothStems(true));
        }
        // Naming the source's version now would hide the vectors that the load has computed here.
        var outcome =
                isAllowed
                        ? "now looks for both"
                        : "may miss its rows until you run ALTER DATABASE %s SET %s = 'both'"
                                .formatted(
                                        IdentifierQuoting.quote(database.name()),
                                        PgDatabase.STEMMER_VERSION);
        ddl.warn(
                SqlState.WARNING,
                "table \"%s\" may get the stems of PostgreSQL 15 to 17 or those of 18, so text search %s"
                        .formatted(table.name(), outcome));
        return isAllowed;
    }

    /// Returns whether the given expressions of any table may call `to_tsquery` or a relative. A
    /// routine's body is only text, so the search goes by names.
    private static boolean makesQueries(
            CatalogSnapshot catalog, Function<Relation, Stream<String>> expressions) {
        var routines = new ArrayList<Routine>();
        var stored = new ArrayList<String>();
        for (var object : catalog.ownObjects()) {
            if (object instanceof Routine routine) {
                routines.add(routine);
            } else if (object instanceof Relation table) {
                expressions.apply(table).forEach(stored::add);
            }
        }
        var callees = new ArrayDeque<>(List.of("to_tsquery"));
        while (!callees.isEmpty()) {
            var call =
                    Pattern.compile(
                                    Pattern.quote(callees.remove()) + "(?!\\w)",
                                    Pattern.CASE_INSENSITIVE)
                            .asPredicate();
            if (stored.stream().anyMatch(call)) {
                return true;
            }
            var callers = routines.stream().filter(one -> call.test(one.source())).toList();
            routines.removeAll(callers);
            callers.forEach(caller -> callees.add(caller.name()));
        }
        return false;
    }

    private static Stream<String> policies(Relation table) {
        return table.rowSecurity().policies().stream()
                .map(policy -> policy.using() + " " + policy.check());
    }

    /// Returns the expressions on whose results stored rows or index entries rely.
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
        return texts.stream().map(text -> text == null ? "" : text);
    }
}
