package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rules of the extension `unaccent`, which replace or remove single characters.
final class Unaccent {

    private static final Map<Integer, String> RULES = new HashMap<>();

    static {
        for (var row : Seed.of("unaccent").rows()) {
            row.text("characters").codePoints().forEach(c -> RULES.put(c, row.text("replacement")));
        }
    }

    private Unaccent() {}

    /// Returns the text without accents, or null if no rule applies.
    static @Nullable String apply(String text) {
        int start = WordCharacters.skip(text, 0, c -> c < 0x80 || !RULES.containsKey(c));
        if (start == text.length()) {
            return null;
        }
        var result = new StringBuilder(text.length()).append(text, 0, start);
        for (int at = start; at < text.length(); ) {
            Interrupts.check();
            int c = text.codePointAt(at);
            var replacement = RULES.get(c);
            if (replacement == null) {
                result.appendCodePoint(c);
            } else {
                result.append(replacement);
            }
            at += Character.charCount(c);
        }
        return result.toString();
    }
}
