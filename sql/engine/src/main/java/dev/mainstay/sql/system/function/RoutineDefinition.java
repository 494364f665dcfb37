package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.service.StoredSqlDisplay;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.SubstringSearch;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Set;

/// `pg_get_functiondef`: a routine as its CREATE statement.
final class RoutineDefinition {

    /// Settings whose value is a list of names.
    private static final Set<String> LISTS =
            Set.of("search_path", "temp_tablespaces", "session_preload_libraries");

    private static final Set<String> COMPILED = Set.of("internal", "c");

    private final CatalogView catalog;
    private final Routine routine;
    private final StoredSqlDisplay texts;
    private final StringBuilder text = new StringBuilder();

    RoutineDefinition(CatalogView catalog, Routine routine, StoredSqlDisplay texts) {
        this.texts = texts;
        this.catalog = catalog;
        this.routine = routine;
    }

    /// @param arguments as `pg_get_function_arguments` returns them; likewise `result`
    String statement(String arguments, String result) {
        boolean isProcedure = routine.kind() == RoutineKind.PROCEDURE;
        var schema = catalog.namespace(routine.namespace());
        text.append("CREATE OR REPLACE ")
                .append(isProcedure ? "PROCEDURE " : "FUNCTION ")
                .append(catalog.quote(schema == null ? "" : schema.name()))
                .append('.')
                .append(catalog.quote(routine.name()))
                .append('(')
                .append(arguments)
                .append(")\n");
        if (!isProcedure) {
            text.append(" RETURNS ").append(result).append('\n');
        }
        text.append(" LANGUAGE ").append(routine.language()).append('\n');
        options();
        routine.settings().forEach(this::setting);
        if (routine.isStandard()) {
            text.append(texts.body(routine)).append('\n');
        } else {
            body(isProcedure ? "procedure" : "function");
        }
        return text.toString();
    }

    private void options() {
        int before = text.length();
        switch (routine.volatility()) {
            case IMMUTABLE -> text.append(" IMMUTABLE");
            case STABLE -> text.append(" STABLE");
            case VOLATILE -> {}
        }
        switch (routine.parallel()) {
            case SAFE -> text.append(" PARALLEL SAFE");
            case RESTRICTED -> text.append(" PARALLEL RESTRICTED");
            case UNSAFE -> {}
        }
        text.append(routine.isStrict() ? " STRICT" : "")
                .append(routine.isSecurityDefiner() ? " SECURITY DEFINER" : "")
                .append(routine.isLeakproof() ? " LEAKPROOF" : "");
        var usualCost = COMPILED.contains(routine.language()) ? "1" : "100";
        if (!routine.cost().isEmpty() && !routine.cost().equals(usualCost)) {
            text.append(" COST ").append(routine.cost());
        }
        if (!routine.rows().isEmpty() && !routine.rows().equals("1000")) {
            text.append(" ROWS ").append(routine.rows());
        }
        if (text.length() > before) {
            text.append('\n');
        }
    }

    private void setting(String name, String value) {
        text.append(" SET ").append(IdentifierQuoting.quote(name)).append(" TO ");
        if (LISTS.contains(name)) {
            var separator = "";
            for (var part : ValueLimit.split(value, ",")) {
                var plain = part.strip().replace("\"", "");
                text.append(separator).append('\'').append(plain.replace("'", "''")).append('\'');
                separator = ", ";
            }
        } else {
            text.append('\'').append(value.replace("'", "''")).append('\'');
        }
        text.append('\n');
    }

    /// Appends the body in dollar quotes, with a tag that the body does not contain.
    private void body(String tag) {
        var quote = new StringBuilder("$").append(tag);
        while (SubstringSearch.indexOf(routine.source(), quote.toString(), 0) >= 0) {
            quote.append('x');
        }
        quote.append('$');
        boolean hasLibrary = routine.isInC() && catalog.routine(routine.oid()) != null;
        text.append(hasLibrary ? "AS '" + Routine.LIBRARY + "', " : "AS ");
        text.append(quote).append(routine.source()).append(quote).append('\n');
    }
}
