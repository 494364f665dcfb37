package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import java.util.List;

/// Finds the literal texts that every match of a regular expression contains, so that an index can
/// narrow a search.
public final class RequiredTexts {

    /// Stands for any text. No SQL string contains this character.
    public static final char GAP = 0;

    private static final int ALTERNATIVES_MAX = 32;
    private static final int LENGTH_MAX = 256;
    private static final List<String> ANYTHING = List.of(String.valueOf(GAP));

    private RequiredTexts() {}

    /// Returns alternatives, of which each match fits at least one if case is ignored. An
    /// alternative consists of literal characters and [#GAP]s, and has a line break where the match
    /// touches the start or the end of a line or of the text.
    public static List<String> of(String pattern, String flags) {
        return of(new RegexParser(pattern, RegexOptions.of(flags)).parse());
    }

    private static List<String> of(RegexNode node) {
        Interrupts.check();
        return switch (node) {
            case RegexNode.One(var set) ->
                    set.literal() < 0 ? ANYTHING : List.of(Character.toString(set.literal()));
            case RegexNode.Sequence(var parts) -> {
                var texts = List.of("");
                for (var part : parts) {
                    texts = concat(texts, of(part));
                }
                yield texts;
            }
            case RegexNode.Choice(var branches) -> {
                var texts =
                        branches.stream()
                                .flatMap(branch -> of(branch).stream())
                                .limit(ALTERNATIVES_MAX + 1)
                                .toList();
                yield texts.size() > ALTERNATIVES_MAX ? ANYTHING : texts;
            }
            case RegexNode.Repeat repeat ->
                    repeat.min() == 0 ? ANYTHING : concat(of(repeat.part()), ANYTHING);
            case RegexNode.Group group -> of(group.part());
            case RegexNode.BackReference _ -> ANYTHING;
            case RegexNode.Lookaround _ -> List.of("");
            case RegexNode.Anchor(var edge, _) ->
                    switch (edge) {
                        case TEXT_START, TEXT_END, LINE_START, LINE_END -> List.of("\n");
                        case WORD_START, WORD_END, WORD_EDGE, NO_WORD_EDGE -> List.of("");
                    };
        };
    }

    private static List<String> concat(List<String> firsts, List<String> seconds) {
        var texts = new CheckedList<String>();
        for (var first : firsts) {
            for (var second :
                    firsts.size() * seconds.size() > ALTERNATIVES_MAX ? ANYTHING : seconds) {
                var text = first + second;
                texts.add(
                        text.length() > LENGTH_MAX
                                ? text.substring(0, text.offsetByCodePoints(0, LENGTH_MAX / 2))
                                        + GAP
                                : text);
            }
        }
        return texts;
    }
}
