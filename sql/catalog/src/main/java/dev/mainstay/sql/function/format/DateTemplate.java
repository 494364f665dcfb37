package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.type.Ascii;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parsed template for dates and times.
record DateTemplate(List<Node> nodes) {

    enum Kind {
        FIELD,
        /// A punctuation character.
        SEPARATOR,
        SPACE,
        /// Any other unquoted character.
        OTHER,
        /// Text in double quotes.
        TEXT
    }

    /// The ordinal suffix after a number: none, `TH` or `th`.
    enum Ordinal {
        NONE,
        UPPER,
        LOWER
    }

    /// One element of a template.
    ///
    /// @param isFilled true with `FM`, which suppresses padding blanks and zeros
    /// @param text the literal character, if the node is not a field
    record Node(
            Kind kind,
            @Nullable DatePattern pattern,
            boolean isFilled,
            Ordinal ordinal,
            String text) {}

    private static final long CACHED_BYTES_MAX = 2 << 20;
    private static final BoundedCache<String, DateTemplate> CACHE =
            new BoundedCache<>(CACHED_BYTES_MAX);

    static DateTemplate of(String template) {
        var known = CACHE.get(template);
        if (known == null) {
            known = parse(template);

            CACHE.put(template, known);
        }
        return known;
    }

    /// The patterns whose padding `TM` suppresses.
    private static final Pattern NAME = Pattern.compile("(?i)month|day");

    private static boolean has(String template, int at, String modifier) {
        return template.regionMatches(true, at, modifier, 0, modifier.length())
                && Character.isUpperCase(template.charAt(at))
                        == Character.isUpperCase(template.charAt(at + 1));
    }

    private static DateTemplate parse(String template) {
        var nodes = new CheckedList<Node>();
        int at = 0;
        while (at < template.length()) {
            boolean isFilled = has(template, at, "FM");
            boolean isTranslated = has(template, at, "TM");
            if (isFilled || isTranslated) {
                at += 2;
            }
            var pattern = DatePattern.at(template, at);
            if (pattern == null) {
                at = text(template, at, nodes);
                continue;
            }
            at += pattern.text().length();
            isFilled |= isTranslated && NAME.matcher(pattern.text()).matches();
            var ordinal = Ordinal.NONE;
            if (template.startsWith("TH", at) || template.startsWith("th", at)) {
                ordinal = template.charAt(at) == 'T' ? Ordinal.UPPER : Ordinal.LOWER;
                at += 2;
            } else if (template.startsWith("SP", at)) {
                at += 2;
            }
            nodes.add(new Node(Kind.FIELD, pattern, isFilled, ordinal, ""));
        }
        return new DateTemplate(List.copyOf(nodes));
    }

    /// Reads one literal character or a quoted text, and returns the index after it.
    private static int text(String template, int from, List<Node> nodes) {
        int at = from;
        if (at == template.length()) {
            return at;
        }
        if (template.charAt(at) != '"') {
            boolean isEscaped = template.startsWith("\\\"", at);
            return plain(template, isEscaped ? at + 1 : at, nodes, isEscaped);
        }
        at++;
        while (at < template.length()) {
            if (template.charAt(at) == '"') {
                return at + 1;
            }
            if (template.charAt(at) == '\\' && at + 1 < template.length()) {
                at++;
            }
            at = plain(template, at, nodes, true);
        }
        return at;
    }

    private static int plain(String template, int at, List<Node> nodes, boolean isQuoted) {
        int end = at + Character.charCount(template.codePointAt(at));
        char c = template.charAt(at);
        var kind = isQuoted ? Kind.TEXT : isSeparator(c) ? Kind.SEPARATOR : Kind.OTHER;
        if (!isQuoted && Ascii.isSpace(c)) {
            kind = Kind.SPACE;
        }
        nodes.add(new Node(kind, null, false, Ordinal.NONE, template.substring(at, end)));
        return end;
    }

    static boolean isSeparator(char c) {
        return c > ' '
                && c < 127
                && !(c >= 'A' && c <= 'Z')
                && !(c >= 'a' && c <= 'z')
                && !(c >= '0' && c <= '9');
    }
}
