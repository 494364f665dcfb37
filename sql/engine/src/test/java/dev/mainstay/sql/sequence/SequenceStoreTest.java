package dev.mainstay.sql.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.Test;

class SequenceStoreTest {

    private static final int MANY = 35_000;

    private final SequenceStore store = new SequenceStore(new MemoryReplica());
    private final SequenceDefinition idle = sequence(MANY + 1);

    private static SequenceDefinition sequence(int number) {
        var definition =
                new Relation.Sequence(20, 1, 1, 1, Long.MAX_VALUE, 1, false, 0, 0, false, 1);
        return new SequenceDefinition("s" + number, 20_000 + number, definition);
    }

    @Test
    void manyNewSequences_displaceTheBlockOfAnIdleOne_butNotOfOneInUse() {
        var inUse = sequence(0);
        assertThat(store.next(idle)).isEqualTo(1);

        for (int i = 1; i <= MANY; i++) {
            assertThat(store.next(sequence(i))).isEqualTo(1);
            assertThat(store.next(inUse)).isEqualTo(i);
        }

        assertThat(store.reserved(idle)).isZero();
        assertThat(store.next(idle)).isEqualTo(33);
    }

    @Test
    void readingManySequences_displacesNoBlock() {
        assertThat(store.next(idle)).isEqualTo(1);

        for (int i = 1; i <= MANY; i++) {
            assertThat(store.position(sequence(i)).isCalled()).isFalse();
            assertThat(store.reserved(sequence(i))).isZero();
        }

        assertThat(store.next(idle)).isEqualTo(2);
    }
}
