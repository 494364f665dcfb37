package dev.mainstay.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The deletion of a whole range of rows, which leaves a record of the purge.
class PurgeTest {

    private static final Key NOTE = key("catalog");
    private static final Key FIRST = key("t1");
    private static final Key SECOND = key("t2");
    private static final Key OTHER = key("u");
    private static final KeyRange TABLE = new KeyRange(key("t"), OTHER);

    private final Store store =
            MvccStore.open(new MemoryByteStore(), new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
    private long index;
    private long id = 100;

    private static Key key(String text) {
        return Key.copyOf(text.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    }

    private List<Verdict> apply(Command... entry) {
        var encoded =
                Stream.of(entry).map(one -> ByteBuffer.wrap(CommandCodec.encode(one))).toList();
        index++;
        return store.apply(index, 1, index, encoded, _ -> true).stream()
                .map(CommandResult::verdict)
                .toList();
    }

    private Commit put(Key... keys) {
        var writes = Stream.of(keys).<Write>map(key -> new Write.Put(key, new byte[] {1})).toList();
        return new Commit(new TxnId(0, id++), 1, 1, writes, List.of(), List.of());
    }

    private Purge purge(Expect... expects) {
        List<Write> note = List.of(new Write.Put(NOTE, new byte[] {2}));
        return new Purge(new TxnId(0, id++), 1, note, List.of(expects), TABLE);
    }

    private boolean isThere(Key key) {
        return store.record(key.bytes()) != null;
    }

    @Test
    void rowsOfTheRange_areGone_andNoOthers() {
        apply(put(FIRST, SECOND, OTHER));

        assertThat(apply(purge())).containsExactly(new Verdict.Committed(3, true));

        assertThat(isThere(FIRST) || isThere(SECOND)).isFalse();
        assertThat(isThere(OTHER) && isThere(NOTE)).isTrue();
        assertThat(store.digest()).isEqualTo(store.recomputeDigest());
    }

    @Test
    void whoeverWritesBehindIt_inTheSameEntry_findsNothing() {
        apply(put(FIRST, SECOND));

        apply(purge(), put(FIRST));

        assertThat(isThere(FIRST)).isTrue();
        assertThat(isThere(SECOND)).isFalse();
        assertThat(store.digest()).isEqualTo(store.recomputeDigest());
    }

    /// The postponed purge is proposed again in an entry of its own.
    @Test
    void purge_isPostponed_whenItsEntryHasWrittenThere() {
        assertThat(apply(put(FIRST), purge()).getLast()).isInstanceOf(Verdict.Postponed.class);

        assertThat(isThere(FIRST)).isTrue();
        assertThat(store.digest()).isEqualTo(store.recomputeDigest());
    }

    @Test
    void purge_takesNothing_whenItConflicts() {
        apply(put(FIRST));

        var verdicts = apply(purge(new Expect.Present(NOTE)));

        assertThat(verdicts.getFirst()).isInstanceOf(Verdict.Conflict.class);
        assertThat(isThere(FIRST)).isTrue();
    }
}
