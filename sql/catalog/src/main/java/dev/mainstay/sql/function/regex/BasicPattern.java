package dev.mainstay.sql.function.regex;

/// Translates a pattern from POSIX's basic dialect to the advanced one. In the basic dialect `|`,
/// `+` and `?` are ordinary characters, and groups and bounds are written `\(…\)` and `\{…\}`.
final class BasicPattern {

    private BasicPattern() {}

    /// Translates the pattern from index `from` on.
    static String toAdvanced(String pattern, int from, RegexOptions options) {
        var out = new StringBuilder();
        boolean isAtStart = true;
        boolean isAfterAnchor = false;
        int at = from;
        while (at < pattern.length()) {
            char c = pattern.charAt(at++);
            boolean isAnchor = c == '^' && isAtStart;
            boolean opens = c == '\\' && pattern.startsWith("(", at);
            if (c == '\\') {
                if (at == pattern.length()) {
                    throw RegexErrors.escape();
                }
                out.append(escaped(pattern.charAt(at++)));
            } else if (c == '[') {
                int end = bracketEnd(pattern, at, options);
                out.append(pattern.substring(at - 1, end).replace("\\", "\\\\"));
                at = end;
            } else {
                boolean isLiteral =
                        switch (c) {
                            case '*' -> isAtStart || isAfterAnchor;
                            case '^' -> !isAnchor;
                            case '$' -> at < pattern.length() && !pattern.startsWith("\\)", at);
                            default -> "|+?(){}".indexOf(c) >= 0;
                        };
                out.append(isLiteral ? "\\" : "").append(c);
            }
            isAtStart = opens;
            isAfterAnchor = isAnchor;
        }
        return out.toString();
    }

    private static int bracketEnd(String pattern, int at, RegexOptions options) {
        if (pattern.startsWith("[:<:]]", at) || pattern.startsWith("[:>:]]", at)) {
            return at + "[:<:]]".length();
        }
        var bracket = new BracketParser(pattern, at, options);
        var _ = bracket.parse();
        return bracket.end();
    }

    private static String escaped(char c) {
        return switch (c) {
            case '(', ')', '{', '}' -> String.valueOf(c);
            case '<' -> "\\m";
            case '>' -> "\\M";
            // The group keeps a following digit out of the reference.
            case '1', '2', '3', '4', '5', '6', '7', '8', '9' -> "(?:\\" + c + ")";
            default -> Character.isLetterOrDigit(c) ? String.valueOf(c) : "\\" + c;
        };
    }
}
