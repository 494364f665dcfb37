package dev.mainstay.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryComparisonTest {

    /// Returns a store with one commit at each of these seconds.
    private static Store committedAt(String seconds) {
        var store =
                MvccStore.open(
                        new MemoryByteStore(), new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
        var put = new KvOp.Put(Keyspace.kv(new byte[1]), new byte[1], 0, false, false, false);
        int index = 0;
        for (var second : seconds.split(" ", -1)) {
            var command = new KvTxn(new TxnId(1, index), 1, List.of(), List.of(put), List.of());
            var entry = List.of(ByteBuffer.wrap(CommandCodec.encode(command)));
            var _ = store.apply(index++, 1, Long.parseLong(second) * 1_000_000, entry, _ -> false);
        }
        return store;
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 3 4 5, false",
        "1 2 3 4, false",
        "1 2, false",
        "1 2 7, true",
        "1 2 7 8 9, true"
    })
    void aCheckpoint_hasPartedOnlyIfNeitherHistoryContinuesTheOther(
            String ofCheckpoint, boolean hasParted) {
        try (var own = committedAt("1 2 3 4");
                var checkpoint = committedAt(ofCheckpoint)) {
            assertThat(HistoryComparison.haveParted(own, checkpoint)).isEqualTo(hasParted);
        }
    }
}
