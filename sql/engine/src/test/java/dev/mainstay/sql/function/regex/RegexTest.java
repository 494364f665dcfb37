package dev.mainstay.sql.function.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegexTest {

    /// Each of these keeps a backtracking matcher busy for years.
    @ParameterizedTest
    @ValueSource(strings = {"(a*)*b", "(a|aa)+$", "(a|a?)+b", "(.*)(.*)(.*)(.*)(.*)b", "(x+x+)+y"})
    void hostilePatterns_takeNoLongerThanOthers(String pattern) {
        var regex = Regex.of(pattern, RegexOptions.DEFAULT);

        assertThat(regex.matches("a".repeat(20_000) + "c")).isFalse();
    }

    @Test
    void nestedCounts_areRefusedInsteadOfFillingTheMemory() {
        assertThatThrownBy(() -> Regex.of("((a{200}){200}){200}", RegexOptions.DEFAULT))
                .isInstanceOf(SqlException.class)
                .hasMessage("invalid regular expression: regular expression is too complex");
    }

    @Test
    void deepNesting_isRefusedInsteadOfOverflowingTheStack() {
        var pattern = "(".repeat(100_000) + ")".repeat(100_000);

        assertThatThrownBy(() -> Regex.of(pattern, RegexOptions.DEFAULT))
                .isInstanceOf(SqlException.class);
    }

    @Test
    void aGroupThatRepeats_isTakenApartInALongText() {
        var text = new CodePoints("ab".repeat(3_000));
        var matches = Regex.of("(a|b|ab)*", RegexOptions.DEFAULT).in(text);

        assertThat(matches.find(0)).isTrue();
        assertThat(matches.group(matches.offsets(), 1)).isEqualTo("ab");
    }
}
