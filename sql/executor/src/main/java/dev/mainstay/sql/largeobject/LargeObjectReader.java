package dev.mainstay.sql.largeobject;

import static dev.mainstay.sql.largeobject.LargeObjectKeys.PAGE_BYTES;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.largeobject.LargeObjectKeys.Kind;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.StatementSnapshot;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads the large objects of one database in one state: a snapshot, the newest state, or the past.
/// It keeps no cursor open between two calls, so it needs no closing, and its caller may write.
public final class LargeObjectReader {
    private static final int BATCH = Thresholds.of(256, 2);

    /// Opens a cursor over a range of the state, and closes it after `work`.
    @FunctionalInterface
    private interface State {
        void scan(byte[] from, byte[] to, Consumer<KeyCursor> work);
    }

    /// A stored key and its value.
    public record Entry(Key key, Bytes value) {
        public int oid() {
            return LargeObjectKeys.oid(key.bytes());
        }

        public int pageNumber() {
            return LargeObjectKeys.pageNumber(key.bytes());
        }

        public String text() {
            return new String(value.bytes(), StandardCharsets.UTF_8);
        }
    }

    private final LargeObjectKeys keys;
    private final State state;
    private final UnaryOperator<LargeObject> currentRights;

    private LargeObjectReader(int database, State state, UnaryOperator<LargeObject> currentRights) {
        this.keys = new LargeObjectKeys(database);
        this.state = state;
        this.currentRights = currentRights;
    }

    /// Reads what the current statement sees, which is the past under `ha.as_of`.
    public static LargeObjectReader ofStatement(Env env) {
        var transaction = env.session().current().transaction();
        long revision = env.catalog().pastRevision();
        return revision == 0
                ? ofSnapshot(transaction, null)
                : ofPast(transaction, revision, env.catalog());
    }

    /// @param pinned the snapshot of an earlier statement; null for that of the current one
    static LargeObjectReader ofSnapshot(
            Transaction transaction, @Nullable StatementSnapshot pinned) {
        State state =
                (from, to, work) -> {
                    try (var cursor =
                            pinned == null
                                    ? transaction.scan(from, to, false)
                                    : pinned.call(() -> transaction.scan(from, to, false))) {
                        work.accept(cursor);
                    }
                };
        return new LargeObjectReader(transaction.databaseOid(), state, object -> object);
    }

    /// Reads the newest committed state, and all writes of the transaction.
    public static LargeObjectReader ofNewest(Transaction transaction, int database) {
        State state =
                (from, to, work) -> {
                    try (var cursor = transaction.scanNewest(from, to)) {
                        work.accept(cursor);
                    }
                };
        return new LargeObjectReader(database, state, object -> object);
    }

    /// Reads a past revision with today's rights. Only its owner may read an object that is gone.
    static LargeObjectReader ofPast(Transaction transaction, long revision, CatalogView catalog) {
        State state =
                (from, to, work) -> {
                    try (var past = PastState.open(transaction, revision);
                            var cursor = past.scan(from, to, false)) {
                        work.accept(cursor);
                    }
                };
        var present = ofSnapshot(transaction, null);
        return new LargeObjectReader(
                transaction.databaseOid(),
                state,
                object -> {
                    var today = present.find(object.oid());
                    if (today == null) {
                        boolean hasOwner = catalog.role(object.owner()) != null;
                        return object.withRights(
                                hasOwner ? object.owner() : BuiltInObjects.SUPERUSER, null);
                    }
                    return object.withRights(today.owner(), today.acl());
                });
    }

    public @Nullable LargeObject find(int oid) {
        var found = objects(oid).iterator();
        return found.hasNext() ? found.next() : null;
    }

    /// Returns an object, or throws 42704.
    public LargeObject get(int oid) {
        var object = find(oid);
        if (object == null) {
            throw LargeObject.missing(oid);
        }
        return object;
    }

    /// Returns the length of an object; 0 if the object is gone.
    long size(int oid) {
        var object = find(oid);
        return object == null ? 0 : object.size();
    }

    /// Reads up to `length` bytes.
    byte[] read(int oid, long position, long length) {
        long wanted = Math.min(length, size(oid) - position);
        if (wanted <= 0) {
            return new byte[0];
        }
        ValueLimit.checkStorable(wanted);
        NodeHeap.OF_PROCESS.need(wanted);
        var bytes = ByteBuffer.allocate((int) wanted);
        state.scan(
                keys.page(oid, position / PAGE_BYTES),
                keys.end(Kind.PAGE, oid),
                pages -> {
                    while (bytes.hasRemaining() && pages.next()) {
                        Interrupts.check();
                        copy(pages, position, bytes);
                    }
                });
        // The newest state may have been truncated since its length was read.
        return bytes.hasRemaining()
                ? Arrays.copyOf(bytes.array(), bytes.position())
                : bytes.array();
    }

    /// Copies the part of a page that lies in a buffer, which begins at `position` of the object.
    private static void copy(KeyCursor page, long position, ByteBuffer to) {
        long start = (long) LargeObjectKeys.pageNumber(page.key()) * PAGE_BYTES - position;
        to.position(Math.clamp(start, 0, to.capacity()));
        int from = page.valueOffset() + (int) Math.max(0, -start);
        if (from < page.value().length) {
            to.put(page.value(), from, Math.min(page.value().length - from, to.remaining()));
        }
    }

    /// Returns the object with this oid, or all objects for null, in the order of their oids.
    public Iterable<LargeObject> objects(@Nullable Integer oid) {
        return entries(
                Kind.METADATA,
                oid,
                entry ->
                        currentRights.apply(
                                LargeObject.decode(entry.oid(), entry.value.bytes(), 0)));
    }

    /// Returns the pages of one object, or of all for null.
    public Iterable<Entry> pages(@Nullable Integer oid) {
        return entries(Kind.PAGE, oid, entry -> entry);
    }

    /// Returns the comment on one object, or those on all for null.
    public Iterable<Entry> comments(@Nullable Integer oid) {
        return entries(Kind.COMMENT, oid, entry -> entry);
    }

    private <T> Iterable<T> entries(Kind kind, @Nullable Integer oid, Function<Entry, T> convert) {
        return oid == null
                ? range(keys.start(kind), keys.end(kind), convert)
                : range(keys.of(kind, oid), keys.end(kind, oid), convert);
    }

    <T> Iterable<T> range(byte[] from, byte[] to, Function<Entry, T> convert) {
        return () -> new Batches<>(from, to, convert);
    }

    /// Iterates over a range of any size, a batch of keys at a time.
    private final class Batches<T> implements Iterator<T> {
        private final ArrayDeque<Entry> batch = new ArrayDeque<>();
        private final byte[] to;
        private final Function<Entry, T> convert;

        /// Where the next batch begins; null after the last one.
        private byte @Nullable [] from;

        Batches(byte[] from, byte[] to, Function<Entry, T> convert) {
            this.from = from;
            this.to = to;
            this.convert = convert;
        }

        @Override
        public boolean hasNext() {
            if (batch.isEmpty() && from != null) {
                state.scan(from, to, this::fill);
            }
            return !batch.isEmpty();
        }

        private void fill(KeyCursor cursor) {
            from = null;
            while (from == null && cursor.next()) {
                Interrupts.check();
                if (batch.size() == BATCH) {
                    from = cursor.key().clone();
                } else {
                    var value =
                            Arrays.copyOfRange(
                                    cursor.value(), cursor.valueOffset(), cursor.value().length);
                    batch.add(new Entry(Key.copyOf(cursor.key()), Bytes.wrap(value)));
                }
            }
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return convert.apply(batch.remove());
        }
    }
}
