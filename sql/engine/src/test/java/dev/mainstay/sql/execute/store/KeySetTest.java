package dev.mainstay.sql.execute.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A search among keys of two columns compares few of them.
class KeySetTest {

    private int comparisons;

    private final HashableEquality counted =
            new HashableEquality() {
                @Override
                public boolean isEqual(Object a, Object b) {
                    comparisons++;
                    return a.equals(b);
                }

                @Override
                public int hash(Object value) {
                    return value.hashCode();
                }
            };

    @Test
    void nulls_doNotMakeASearchReadAllKeys() {
        try (var keys = new KeySet(new HashableEquality[] {counted, counted}, 1 << 24)) {
            for (int i = 0; i < 200; i++) {
                keys.add(new @Nullable Object[] {i, i % 2 == 0 ? null : i});
            }
            for (int i = 0; i < 400; i++) {
                assertThat(keys.mayContain(new @Nullable Object[] {i, null})).isEqualTo(i < 200);
                assertThat(keys.mayContain(new Object[] {i, -1})).isEqualTo(i < 200 && i % 2 == 0);
            }
        }
        assertThat(comparisons).isLessThan(1000);
    }

    @Test
    void pairsOfSmallIntegers_doNotCollide() {
        try (var keys = new KeySet(new HashableEquality[] {counted, counted}, 1 << 24)) {
            for (int i = 0; i < 2000; i++) {
                keys.add(new Object[] {i / 200, i % 200});
            }
        }
        assertThat(comparisons).isZero();
    }
}
