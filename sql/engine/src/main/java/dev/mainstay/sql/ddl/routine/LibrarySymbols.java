package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.RoutineBuilder;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Binds a function in the language C to a symbol of `tablefunc`, and refuses all other libraries.
final class LibrarySymbols {

    /// The parameter types that each symbol reads, as regular expressions.
    private static final Map<String, String> PARAMETERS =
            Map.of(
                    "normal_rand", "int4 float8 float8",
                    "crosstab", "text( int4)?",
                    "crosstab_hash", "text text",
                    "connectby_text", "(text ){4}int4( text)?",
                    "connectby_text_serial", "(text ){5}int4( text)?");

    private LibrarySymbols() {}

    static void bind(DdlStatement ddl, RoutineBuilder draft, List<DefElem> options) {
        var symbol = symbol(options, draft.name());
        if (!ddl.permissions().isSuperuser()) {
            throw SqlErrors.denied("permission denied for language c");
        }
        var expected = PARAMETERS.get(symbol);
        if (expected == null) {
            throw SqlErrors.undefinedFunction(
                    "could not find function \"%s\" in file \"%s\""
                            .formatted(symbol, Routine.LIBRARY));
        }
        var given =
                draft.build().inputTypes().stream()
                        .map(LibrarySymbols::typeName)
                        .collect(Collectors.joining(" "));
        if (!given.matches(expected)
                || !draft.returnsSet()
                || (symbol.equals("normal_rand") && draft.returnType() != Oids.FLOAT8)) {
            throw SqlErrors.invalidFunction(
                    "the declared types do not fit function \"" + symbol + "\"");
        }
        draft.source(symbol).cost(draft.cost().isEmpty() ? "1" : draft.cost());
    }

    private static String typeName(int oid) {
        var type = Types.of(oid == Oids.VARCHAR ? Oids.TEXT : oid);
        return type == null ? "?" : type.name();
    }

    private static String symbol(List<DefElem> options, String function) {
        for (var option : options) {
            if (option.defname().equals("as")
                    && option.arg() instanceof DefElem.Names(var parts)
                    && parts.getFirst().matches("(\\$libdir/)?tablefunc")) {
                return parts.size() > 1 ? parts.getLast() : function;
            }
        }
        throw SqlException.unsupported("a function in the language c");
    }
}
