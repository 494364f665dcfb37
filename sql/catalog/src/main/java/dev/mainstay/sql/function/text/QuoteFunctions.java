package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions that quote text for use in a statement.
public final class QuoteFunctions {

    private QuoteFunctions() {}

    /// Quotes a name as `quote_ident` does.
    static String identifier(CallSite call, String name) {
        return call.env().quotesAllIdentifiers()
                ? IdentifierQuoting.quoteAlways(name)
                : IdentifierQuoting.quote(name);
    }

    public static void register(Builtins builtins) {
        builtins.one("quote_ident", (call, a) -> identifier(call, text(a)))
                .one("quote_literal", (_, a) -> literal(text(a)))
                .one("quote_nullable", (_, a) -> a == null ? "NULL" : literal(text(a)))
                .one("#1285", (call, a) -> literal(asText(call, a)))
                .one("#1290", (call, a) -> a == null ? "NULL" : literal(asText(call, a)));
    }

    private static String asText(CallSite call, @Nullable Object value) {
        return call.toText(call.argumentType(0), Objects.requireNonNull(value));
    }

    /// Quotes a string literal. Text with backslashes becomes `E'…'`, which does not depend on
    /// `standard_conforming_strings`.
    public static String literal(String text) {
        var quoted = text.replace("'", "''");
        return quoted.indexOf('\\') < 0
                ? "'" + quoted + "'"
                : "E'" + quoted.replace("\\", "\\\\") + "'";
    }
}
