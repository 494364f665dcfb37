package dev.mainstay.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Finds the statements that end a transaction in a text of SQL.
final class TransactionEnds {

    /// A word, the start of a dollar quote or of a comment, or any other character.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "[A-Za-z_\\P{ASCII}][\\w$\\P{ASCII}]*+|\\$(?!\\d)[\\w\\P{ASCII}]*+\\$|--[^\\r\\n]*+|/\\*|\\S");

    private static final Pattern END =
            Pattern.compile(
                    "(commit|end|abort|rollback(?!( work| transaction)? to\\b)|prepare"
                            + " transaction(?! as\\b| \\())\\b.*");

    /// The most tokens that [#END] needs.
    private static final int TOKENS_MAX = 3;

    private TransactionEnds() {}

    static boolean occurIn(String text) {
        var start = new ArrayList<String>();
        var last = "";
        boolean isInFunction = false;
        var tokens = TOKEN.matcher(text);
        for (int at = 0; tokens.find(at); ) {
            var token = tokens.group();
            at = end(text, token, tokens.end(), last.equals("e") && at == tokens.start());
            if (token.startsWith("--") || token.equals("/*")) {
                continue;
            }
            token = token.toLowerCase(Locale.ROOT);
            boolean beginsFunction =
                    last.equals("begin") && token.equals("atomic") && start.get(0).equals("create");
            if (token.equals(";") || beginsFunction) {
                if (!isInFunction && isEnd(start)) {
                    return true;
                }
                isInFunction = beginsFunction || (isInFunction && !isEnd(start));
                start.clear();
            } else if (start.size() < TOKENS_MAX) {
                start.add(token);
            }
            last = token;
        }
        return !isInFunction && isEnd(start);
    }

    private static boolean isEnd(List<String> start) {
        return END.matcher(String.join(" ", start)).matches();
    }

    /// Returns the end of the quoted text or the comment that a token begins, or else `from`.
    private static int end(String text, String token, int from, boolean hasEscapes) {
        boolean isComment = token.equals("/*");
        boolean isQuote = token.equals("'") || token.equals("\"");
        if (!isComment && !isQuote && (token.length() < 2 || token.charAt(0) != '$')) {
            return from;
        }
        var closing = isComment ? "*/" : token;
        int at = from;
        for (int depth = 1; depth > 0 && at < text.length(); ) {
            if (isQuote && text.startsWith(token + token, at)) {
                at += 2;
            } else if (text.startsWith(closing, at)) {
                depth--;
                at += closing.length();
            } else if (isComment && text.startsWith(token, at)) {
                depth++;
                at += 2;
            } else {
                at += hasEscapes && token.equals("'") && text.charAt(at) == '\\' ? 2 : 1;
            }
        }
        return Math.min(at, text.length());
    }
}
