package dev.mainstay.statemachine.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.KvCompare;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ByteReader.Peeked;
import dev.mainstay.statemachine.storage.ByteReader.Span;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The keys that an entry needs from a slow disk are read in parallel before the entry is applied.
class ReadAheadTest {

    private final MemoryByteStore store = new MemoryByteStore();
    private final Set<String> ahead = new TreeSet<>();
    private Transition transition = new Transition(new SlowDisk(store, ahead));
    private StateMetadata metadata = StateMetadata.EMPTY;
    private long ids;

    /// A store that has only keys with an `m` in memory, and records the keys that are read ahead.
    private record SlowDisk(MemoryByteStore store, Set<String> ahead) implements ByteReader {

        @Override
        public byte @Nullable [] get(ColumnFamily family, byte[] key) {
            return store.get(family, key);
        }

        @Override
        public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
            return text(key).contains("m") ? new Peeked(get(family, key)) : null;
        }

        @Override
        public boolean isWaitingForDisk() {
            return true;
        }

        @Override
        public void readAhead(ColumnFamily family, List<byte[]> keys, List<Span> spans) {
            keys.forEach(key -> ahead.add(text(key)));
            spans.forEach(span -> ahead.add(text(span.from()) + "-" + text(span.to())));
        }

        private static String text(byte @Nullable [] key) {
            return key == null ? "" : new String(key, UTF_8);
        }

        @Override
        public ByteCursor scan(
                ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
            return store.scan(family, from, to, descending);
        }
    }

    private void apply(Command... entry) {
        var commands =
                Stream.of(entry).map(one -> ByteBuffer.wrap(CommandCodec.encode(one))).toList();
        var header = new Transition.Header(metadata.position().index() + 1, 1, 1);
        var batch = store.newBatch();
        var applied = transition.apply(metadata, header, commands, _ -> false, batch);
        store.write(batch);
        transition.settle(applied);
        metadata = applied.metadata();
    }

    private TxnId id() {
        return new TxnId(1, ids++);
    }

    private static Key key(String text) {
        return Key.copyOf(text.getBytes(UTF_8));
    }

    private static KeyRange range(String from, String to) {
        return new KeyRange(key(from), key(to));
    }

    private static KvOp put(String key, long lease) {
        return new KvOp.Put(key(key), new byte[0], lease, false, false, false);
    }

    private Command txn(List<KvCompare> compares, KvOp... steps) {
        return new Command.KvTxn(id(), 1, compares, List.of(steps), List.of());
    }

    private static KvCompare isAbsent(KeyRange range) {
        return new KvCompare(
                range, KvCompare.Target.VERSION, KvCompare.Result.EQUAL, 0, new byte[0]);
    }

    @Test
    void intents_areReadAhead_whenTheyAreCheckedAndWhenTheyAreFolded() {
        var intents =
                Stream.of("ta", "tb", "tc", "td")
                        .map(ReadAheadTest::key)
                        .map(key ->
                                new Intent(
                                        key,
                                        new Write.Delete(key),
                                        key.equals(key("ta")) ? null : new Expect.Absent(key)))
                        .toList();
        apply(new StageIntents(id(), 1, 7, 0, intents));
        assertThat(ahead).containsExactly("tb", "tc", "td");

        ahead.clear();
        var commit = new Command.Commit(id(), 1, 1, 0, 1, List.of(), List.of(), List.of());
        apply(new CommitIntents(commit, 7));
        apply(new FoldIntents(id(), 1, 7, 2));
        assertThat(ahead).containsExactly("ta", "tb");
    }

    @Test
    void keysAndRanges_ofAllCommands_areReadAhead() {
        var inner =
                new KvOp.Txn(
                        List.of(isAbsent(KeyRange.only(key("ka")))),
                        List.of(new KvOp.Delete(range("kb", "kc"), false)),
                        List.of(new KvOp.Delete(KeyRange.only(key("kd")), false)));
        apply(
                txn(List.of(isAbsent(range("ke", "kf"))), put("kg", 0), inner),
                txn(List.of(isAbsent(range("kz", "ky")))),
                new Command.Commit(
                        id(),
                        1,
                        1,
                        List.of(new Write.Put(key("th"), new byte[0])),
                        List.of(new Expect.Absent(key("ti"))),
                        List.of()));

        assertThat(ahead).containsExactly("ka", "kb-kc", "kd", "ke-kf", "kg", "th", "ti");
    }

    @Test
    void whatIsInMemory_orAlone_isNotReadAhead() {
        apply(txn(List.of(), put("km", 0), put("ka", 0)));
        apply(txn(List.of(), put("km", 0), put("ka", 0), put("kb", 0)));
        transition = new Transition(new SlowDisk(store, ahead));
        apply(txn(List.of(), put("km", 0), put("kc", 0)));

        assertThat(ahead).isEmpty();
    }

    @Test
    void keysOfLeasesThatEnd_areReadAhead() {
        apply(
                new Command.GrantLease(id(), 1, 7, 10),
                new Command.GrantLease(id(), 1, 8, 10),
                txn(List.of(), put("ka", 7), put("kb", 7), put("kc", 8), put("kd", 0)));
        // A new transition has empty caches, as after a restart.
        transition = new Transition(new SlowDisk(store, ahead));
        ahead.clear();

        apply(new Command.RevokeLease(id(), 1, 7), new Command.ExpireLease(id(), 1, 1, 8));

        assertThat(ahead).containsExactly("ka", "kb", "kc");
    }
}
