package dev.mainstay.jepsen.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.Bytes;
import dev.mainstay.client.DeleteResult;
import dev.mainstay.client.KeyRange;
import dev.mainstay.client.KeyValue;
import dev.mainstay.client.KeyValueStore;
import dev.mainstay.client.PutOptions;
import dev.mainstay.client.PutResult;
import dev.mainstay.client.RangeOptions;
import dev.mainstay.client.RangeResult;
import dev.mainstay.client.Transaction;
import dev.mainstay.client.TransactionId;
import dev.mainstay.client.TransactionResult;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ExternalClusterKeysTest {

    private static final int FEW = 3;

    private final TreeSet<Bytes> keys = new TreeSet<>();

    /// Shows a few keys at a time, and refuses to delete more than that.
    private final class Small implements KeyValueStore {

        private List<Bytes> in(KeyRange range) {
            return List.copyOf(keys.subSet(range.from(), range.end()));
        }

        @Override
        public CompletionStage<RangeResult> getAllAsync(KeyRange range, RangeOptions options) {
            var found =
                    in(range).stream()
                            .limit(FEW)
                            .map(key -> new KeyValue(key, Bytes.EMPTY, 1, 1, 1, 0))
                            .toList();
            return CompletableFuture.completedFuture(
                    new RangeResult(found, found.size(), false, 1, null, "n"));
        }

        @Override
        public CompletionStage<DeleteResult> deleteAsync(KeyRange range, boolean returnsPrevious) {
            var gone = in(range);
            assertThat(gone).hasSizeLessThan(FEW);
            gone.forEach(keys::remove);
            return CompletableFuture.completedFuture(
                    new DeleteResult(
                            1, gone.size(), List.of(), false, new TransactionId(1, 1, 0), "n"));
        }

        @Override
        public CompletionStage<PutResult> putAsync(Bytes key, Bytes value, PutOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<TransactionResult> transactionAsync(Transaction transaction) {
            throw new UnsupportedOperationException();
        }
    }

    private void fill(String... names) {
        for (var name : names) {
            keys.add(Bytes.of(name));
        }
    }

    @Test
    void manyKeys_areRemovedAFewAtATime_andNoOthers() throws InterruptedException {
        fill("torture/a/1", "torture/b", "torture/c/1", "z");
        for (var i = 0; i < 20; i++) {
            fill("torture/b/" + i);
        }

        ExternalClusterKeys.remove(new Small(), "torture/b/");

        assertThat(keys.stream().map(Bytes::text))
                .containsExactly("torture/a/1", "torture/b", "torture/c/1", "z");
    }

    @Test
    void foldersOfOtherRuns_areNamed() throws InterruptedException {
        fill("a", "torture/a/1", "torture/a/2", "torture/b/1/2", "torture0");

        assertThat(ExternalClusterKeys.folders(new Small()))
                .containsExactly("torture/a/", "torture/b/");
    }
}
