package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.storage.ByteCursor;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A view that is open on another node. Supports only the reads that SQL needs.
final class RemoteView implements ReadView {

    private final LinkStream stream;
    private final long name;
    private final Position position;

    /// Creates the error for a reader when the other node is gone.
    private final Supplier<SqlException> loss;

    private RemoteView(LinkStream stream, long name, ByteSource in, Supplier<SqlException> loss) {
        this.stream = stream;
        this.name = name;
        this.loss = loss;
        position = new Position(in.int64(), in.int64(), in.int64(), in.int64(), in.int64());
    }

    /// Opens the leader's newest state. Throws [LostException] if the leader does not answer.
    static RemoteView newest(LinkStream stream) {
        long name = stream.newNumber();
        var asked =
                stream.callAsync(Op.VIEW, out -> out.int8(RemoteNodeViews.OPEN).varint(name), 0);
        try {
            return new RemoteView(
                    stream, name, stream.awaitLeader(asked).in(), RemoteView::deposed);
        } catch (RuntimeException e) {
            // The leader may still open the view.
            var _ = asked.thenRun(() -> close(stream, name));
            throw e;
        }
    }

    /// Opens an exported snapshot. Throws [LostException] if the other node has none of this name,
    /// or does not answer in time.
    static RemoteView exported(LinkStream stream, String exported, long millis) {
        long name = stream.newNumber();
        var asked =
                stream.callAsync(
                        Op.VIEW,
                        out -> out.int8(RemoteNodeViews.IMPORT).varint(name).text(exported),
                        0);
        try {
            var in = LinkStream.await(asked.copy().orTimeout(millis, TimeUnit.MILLISECONDS)).in();
            return new RemoteView(stream, name, in, RemoteView::gone);
        } catch (RuntimeException e) {
            // The other node may still open the view.
            var _ = asked.thenRun(() -> close(stream, name));
            throw e;
        }
    }

    private static SqlException deposed() {
        return SqlErrors.serializationFailure(
                        "could not go on reading because another node leads now")
                .withHint("The transaction might succeed if retried.");
    }

    private static SqlException gone() {
        return new SqlException(SqlState.SNAPSHOT_TOO_OLD, "snapshot too old")
                .withDetail(
                        "The node that has exported it cannot be reached, or its disk is nearly"
                                + " full.");
    }

    private ByteSource ask(char what, Consumer<ByteSink> content) {
        try {
            return stream.call(
                            Op.VIEW,
                            out -> {
                                out.int8(what).varint(name);
                                content.accept(out);
                            })
                    .in();
        } catch (LostException e) {
            throw loss.get();
        }
    }

    @Override
    public Position position() {
        return position;
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        var in = ask(RemoteNodeViews.GET, out -> out.raw(key));
        return in.flag() ? in.raw(in.remaining()) : null;
    }

    @Override
    public ByteCursor records(byte[] from, byte @Nullable [] to, boolean descending) {
        return new Pages(from, to, descending);
    }

    @Override
    public void close() {
        close(stream, name);
    }

    private static void close(LinkStream stream, long name) {
        if (!stream.isBroken()) {
            stream.sendOneWay(Op.VIEW, out -> out.int8(RemoteNodeViews.CLOSE).varint(name));
        }
    }

    private final class Pages implements ByteCursor {

        private byte[] from;
        private byte @Nullable [] to;
        private final boolean isDescending;
        private ByteSource page = new ByteSource(new byte[0]);
        private boolean isLast;

        /// Whether `from` was read already.
        private boolean isBehind;

        private byte[] key = {};
        private byte[] value = {};

        private Pages(byte[] from, byte @Nullable [] to, boolean isDescending) {
            this.from = from;
            this.to = to;
            this.isDescending = isDescending;
        }

        @Override
        public boolean next() {
            if (page.remaining() == 0 && !isLast) {
                page = ask(RemoteNodeViews.SCAN, this::describe);
                isLast = page.flag();
            }
            if (page.remaining() == 0) {
                return false;
            }
            key = page.blob();
            value = page.blob();
            // Remember where the next page begins.
            if (isDescending) {
                to = key;
            } else {
                from = key;
                isBehind = true;
            }
            return true;
        }

        private void describe(ByteSink out) {
            var begin = isBehind ? Arrays.copyOf(from, from.length + 1) : from;
            out.int8(isDescending ? 1 : 0).blob(begin).int8(to == null ? 0 : 1);
            if (to != null) {
                out.blob(to);
            }
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public void close() {
            // The other node keeps no cursor between pages.
        }
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("SQL does not read it");
    }

    @Override
    public long kvFloor() {
        throw unsupported();
    }

    @Override
    public long historyFloor() {
        throw unsupported();
    }

    @Override
    public long outcomeFloor() {
        throw unsupported();
    }

    @Override
    public @Nullable Version get(Key wanted) {
        throw unsupported();
    }

    @Override
    public @Nullable Version get(Key wanted, long revision) {
        throw unsupported();
    }

    @Override
    public void scan(KeyRange range, long revision, boolean descending, Visitor visitor) {
        throw unsupported();
    }

    @Override
    public long count(KeyRange range, long revision) {
        throw unsupported();
    }

    @Override
    public long growth(KeyRange range, long revision) {
        throw unsupported();
    }

    @Override
    public Optional<LeaseState> lease(long id) {
        throw unsupported();
    }

    @Override
    public List<LeaseState> leases() {
        throw unsupported();
    }

    @Override
    public List<Key> leaseKeys(long id, long bytesMax) {
        throw unsupported();
    }

    @Override
    public byte @Nullable [] setting(String wanted) {
        throw unsupported();
    }

    @Override
    public List<Setting> settings(String prefix) {
        throw unsupported();
    }
}
