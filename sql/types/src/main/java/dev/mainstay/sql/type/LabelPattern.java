package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.stream.Stream;

/// A word of an [Lquery] or an [Ltxtquery] with its modifiers, which matches one label.
///
/// @param isByParts `%`: each part between underscores must match some part of the label
/// @param isAnyCase `@`
/// @param isPrefix `*`
public record LabelPattern(String word, boolean isByParts, boolean isAnyCase, boolean isPrefix) {

    /// Returns whether the word is the only label that matches.
    public boolean isExact() {
        return !isByParts && !isAnyCase && !isPrefix;
    }

    boolean matches(String label) {
        Interrupts.check();
        var wanted = folded(word);
        var given = folded(label);
        return isByParts
                ? parts(wanted).allMatch(part -> parts(given).anyMatch(one -> fits(part, one)))
                : fits(wanted, given);
    }

    private String folded(String text) {
        return isAnyCase ? Texts.mapped(text, Character::toLowerCase) : text;
    }

    private boolean fits(String wanted, String given) {
        return isPrefix ? given.startsWith(wanted) : given.equals(wanted);
    }

    private static Stream<String> parts(String text) {
        return Arrays.stream(text.split("_", -1)).filter(part -> !part.isEmpty());
    }

    @Override
    public String toString() {
        return word + (isByParts ? "%" : "") + (isAnyCase ? "@" : "") + (isPrefix ? "*" : "");
    }
}
