package dev.mainstay.sql.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds the names of the functions that a body in SQL or PL/pgSQL calls. It looks only at tokens,
/// so it needs none of the objects that the body names.
public final class CalledNames {

    /// After these words, a name with parentheses is a relation or an alias with its columns.
    private static final Set<String> BEFORE_RELATION =
            Set.of(
                    "into",
                    "table",
                    "view",
                    "exists",
                    "references",
                    "copy",
                    "as",
                    "with",
                    "recursive");

    /// The SQL/XML forms, which look like calls but have no row in `pg_proc`.
    private static final Pattern XML_FORM =
            Pattern.compile("xml(concat|element|forest|parse|pi|root|serialize|table)");

    private CalledNames() {}

    /// Returns the names without their schemas, sorted. If the body has an EXECUTE, its strings
    /// count as SQL too, except the messages of RAISE.
    public static Set<String> of(String body) {
        var names = new TreeSet<String>();
        for (var dynamic : collect(body, names)) {
            collect(dynamic, names);
        }
        return names;
    }

    public static boolean isXmlForm(String name) {
        return XML_FORM.matcher(name).matches();
    }

    /// Adds the names of one text, and returns the strings that the text may execute.
    private static List<String> collect(String text, Set<String> names) {
        var tokens = Lexer.split(text);
        var strings = new ArrayList<String>();
        boolean executes = false;
        boolean isInRaise = false;
        for (int i = 0; i < tokens.size() - 1; i++) {
            var word = word(tokens, i);
            executes |= word.equals("execute");
            isInRaise = word.equals("raise") || (isInRaise && !tokens.is(Token.SEMICOLON));
            if (tokens.is(Token.SCONST) && !isInRaise) {
                strings.add(tokens.value());
            } else if (!word.isEmpty()
                    && tokens.peek(1) == Token.LPAREN
                    && !isRelation(tokens, i)) {
                names.add(word);
            }
        }
        return executes ? strings : List.of();
    }

    private static boolean isRelation(Tokens tokens, int name) {
        int before = name > 1 && tokens.kind(name - 1) == Token.DOT ? name - 3 : name - 1;
        return before >= 0
                && (tokens.kind(before) == Token.RPAREN
                        || BEFORE_RELATION.contains(word(tokens, before)));
    }

    /// Moves to a token, and returns its word, or an empty text if the token is no word.
    private static String word(Tokens tokens, int index) {
        tokens.rewind(index);
        return tokens.kind(index).isWord() ? tokens.value() : "";
    }
}
