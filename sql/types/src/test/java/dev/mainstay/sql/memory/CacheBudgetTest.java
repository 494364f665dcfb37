package dev.mainstay.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CacheBudgetTest {

    private final CacheBudget budget = new CacheBudget(10_000);

    @Test
    void oldestValue_isEvicted_whenTheBudgetIsExceeded() {
        var first = budget.keep("first", 4000);
        var second = budget.keep("second", 4000);
        var third = budget.keep("third", 4000);

        assertThat(first.value()).isNull();
        assertThat(second.value()).isEqualTo("second");
        assertThat(third.value()).isEqualTo("third");
    }

    @Test
    void valueThatIsTooLarge_isNotKept_andEvictsNothing() {
        var small = budget.keep("small", 4000);

        assertThat(budget.keep("large", 9000).value()).isNull();
        assertThat(small.value()).isEqualTo("small");
    }
}
