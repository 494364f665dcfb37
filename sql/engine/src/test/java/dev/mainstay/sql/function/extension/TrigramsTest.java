package dev.mainstay.sql.function.extension;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.function.regex.Regex;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TrigramsTest {

    private static final String[] PATTERN_PARTS = {
        "a", "b", "ab", "É", " ", ".", "a*", "b+", "(ab|ba)", "(a b)?", "^", "$", "\\m", "[ab]",
        "|", "(?=a)"
    };

    @Test
    void aLikePattern_requiresBlanksOnlyWhereAWordMustEnd() {
        assertThat(Trigrams.requiredByLike("Cat")).isEqualTo(Trigrams.of("cat"));
        assertThat(Trigrams.requiredByLike("%cat_")).containsExactly('c' << 16 | 'a' << 8 | 't');
        assertThat(Trigrams.requiredByLike("%at\\%%")).containsExactly('a' << 16 | 't' << 8 | ' ');
        assertThat(Trigrams.requiredByLike("%ca%t")).isEmpty();
    }

    @Test
    void aRegularExpression_requiresTheTrigramsOfOneAlternative() {
        assertThat(Trigrams.requiredByRegex("^(cat|dog)s.*", false, false))
                .containsExactly(
                        Trigrams.requiredByLike("cats%"), Trigrams.requiredByLike("dogs%"));
    }

    @Test
    void aTextThatMatches_hasTheRequiredTrigrams() {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            var pattern = join(random, 4, PATTERN_PARTS);
            var finder = Regex.finder(pattern, "i", false);
            var required = Trigrams.requiredByRegex(pattern, true, false);
            for (int i = 0; i < 30; i++) {
                var text = join(random, 6, "a", "b", "AB", "é", " ", "_");
                var has = Trigrams.of(text);
                if (finder.test(text)) {
                    assertThat(required)
                            .as("%s ~* %s", text, pattern)
                            .anyMatch(set ->
                                    Arrays.stream(set)
                                            .allMatch(t -> Arrays.binarySearch(has, t) >= 0));
                }
            }
        }
    }

    private static String join(Random random, int count, String... parts) {
        return String.join(
                "", random.ints(count, 0, parts.length).mapToObj(i -> parts[i]).toList());
    }
}
