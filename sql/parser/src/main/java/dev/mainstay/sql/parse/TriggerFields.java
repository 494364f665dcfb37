package dev.mainstay.sql.parse;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the fields of NEW and OLD that the body of a PL/pgSQL trigger function can reach, so that
/// the large values in other fields need not be read. It looks only at tokens, and errs towards
/// more fields.
public final class TriggerFields {

    private TriggerFields() {}

    /// Returns the names that follow `new.` or `old.`. Returns null if the body does anything with
    /// a whole row, other than to return it.
    public static @Nullable Set<String> of(String body) {
        var tokens = Lexer.split(body);
        var names = new HashSet<String>();
        for (int i = 0; i < tokens.size(); i++) {
            tokens.rewind(i);
            if (tokens.is(Token.PARAM)) {
                return null;
            }
            if (!tokens.is(Token.IDENT)
                    || !(tokens.value().equals("new") || tokens.value().equals("old"))) {
                continue;
            }
            if (tokens.peek(1) == Token.DOT) {
                tokens.rewind(i + 2);
                names.add(tokens.is(Token.STAR) ? "*" : tokens.value());
            } else if (i == 0
                    || tokens.kind(i - 1) != Token.RETURN
                    || tokens.peek(1) != Token.SEMICOLON) {
                return null;
            }
        }
        return names.contains("*") ? null : names;
    }
}
