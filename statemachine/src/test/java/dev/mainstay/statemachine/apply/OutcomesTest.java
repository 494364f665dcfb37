package dev.mainstay.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.VerdictCodec;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutcomesTest implements ByteReader {

    private final MemoryByteStore store = new MemoryByteStore();
    private Outcomes outcomes = new Outcomes(this);
    private int scans;

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return store.get(family, key);
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        scans++;
        return store.scan(family, from, to, descending);
    }

    private static TxnId id(long counter) {
        return new TxnId(0, (1L << TxnId.COUNTER_BITS) + counter);
    }

    private static List<Long> shuffled(int count) {
        var counters = new ArrayList<>(LongStream.rangeClosed(1, count).boxed().toList());
        Collections.shuffle(counters, new Random(1));
        return counters;
    }

    /// Stores a verdict whose revision is the counter, as an entry does for a new id.
    private void decide(long counter) {
        assertThat(outcomes.find(id(counter), 0)).isNull();
        outcomes.add(id(counter), VerdictCodec.encode(new Verdict.Committed(counter, true)));
        var batch = store.newBatch();
        outcomes.finish(counter, counter, batch);
        store.write(batch);
        outcomes.settle();
    }

    @Test
    void newIdsThatOvertakeEachOther_areNotLookedUp() {
        shuffled(200).forEach(this::decide);

        assertThat(scans).as("the search for the incarnation's greatest id").isEqualTo(1);
    }

    @Test
    void everyStoredIdIsFound_inAnyOrder_andAfterARestart() {
        var counters = shuffled(1_000);
        counters.subList(0, 500).forEach(this::decide);
        outcomes = new Outcomes(this);
        counters.subList(500, 1_000).forEach(this::decide);

        for (long counter : counters) {
            assertThat(outcomes.find(id(counter), 0))
                    .isEqualTo(new Verdict.Committed(counter, true));
        }
    }

    @Test
    void aCachedVerdict_isForgottenBelowTheFloor_andAnUnwrittenOneIsNeverFound() {
        decide(5);
        assertThat(outcomes.findStored(store, id(5), 5)).isEqualTo(new Verdict.Committed(5, true));
        assertThat(outcomes.findStored(store, id(5), 6)).isNull();
        assertThat(outcomes.find(id(5), 6)).isNull();

        outcomes.add(id(6), VerdictCodec.encode(new Verdict.Committed(6, true)));
        assertThat(outcomes.findStored(store, id(6), 0)).isNull();
        outcomes.discard();
        assertThat(outcomes.find(id(6), 0)).isNull();
    }

    @Test
    void aFloorThatOnlyApplyKnows_hidesNoVerdictFromOtherThreads() {
        decide(5);
        outcomes = new Outcomes(this);
        assertThat(outcomes.find(id(6), 6)).isNull();

        assertThat(outcomes.findStored(store, id(5), 0)).isEqualTo(new Verdict.Committed(5, true));
    }
}
