package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The views on this node that another node reads through [RemoteView]. Each stays open until the
/// other node closes it or disconnects, or this node's disk runs short. Any thread.
final class RemoteNodeViews {

    /// The kinds of request that [RemoteView] sends.
    static final char OPEN = 'o';

    static final char IMPORT = 'i';
    static final char GET = 'g';
    static final char SCAN = 'w';
    static final char CLOSE = 'c';

    /// The size at which a page of a scan ends.
    private static final int PAGE_BYTES = Thresholds.of(128 << 10, 64);

    private final Supplier<ReadView> states;
    private final Function<String, @Nullable ReadView> exported;
    private final Consumer<RemoteNodeViews> onEnd;
    private final Map<Long, Held> open = new ConcurrentHashMap<>();

    /// Volatile: set when the other node is gone.
    private volatile boolean isOver;

    /// @param use held during a read, so that the view is not closed meanwhile
    private record Held(ReadView view, ReentrantLock use, long openedNanos) {}

    RemoteNodeViews(
            Supplier<ReadView> states,
            Function<String, @Nullable ReadView> exported,
            Consumer<RemoteNodeViews> onEnd) {
        this.onEnd = onEnd;
        this.exported = exported;
        this.states = states;
    }

    byte[] serve(ByteSource in) {
        int what = in.int8();
        long name = in.varint();
        if (what == OPEN) {
            return open(name, states.get());
        }
        if (what == IMPORT) {
            var view = exported.apply(in.text());
            if (view == null) {
                throw new LostException();
            }
            return open(name, view);
        }
        if (what == CLOSE) {
            close(name);
            return new byte[] {1};
        }
        var held = open.get(name);
        if (held == null) {
            throw new LostException();
        }
        held.use.lock();
        try {
            if (!held.equals(open.get(name))) {
                throw new LostException();
            }
            return what == GET ? record(held.view, in) : page(held.view, in);
        } finally {
            held.use.unlock();
        }
    }

    private byte[] open(long name, ReadView view) {
        var at = view.position();
        open.put(name, new Held(view, new ReentrantLock(), System.nanoTime()));
        if (isOver) {
            close(name);
        }
        return new ByteSink(40)
                .int64(at.index())
                .int64(at.term())
                .int64(at.revision())
                .int64(at.lsn())
                .int64(at.micros())
                .toByteArray();
    }

    private static byte[] record(ReadView view, ByteSource in) {
        var record = view.record(in.raw(in.remaining()));
        return record == null
                ? new byte[] {0}
                : new ByteSink(record.length + 1).int8(1).raw(record).toByteArray();
    }

    /// Returns one page of a scan, preceded by a flag that marks the last page.
    private static byte[] page(ReadView view, ByteSource in) {
        boolean isDescending = in.flag();
        var from = in.blob();
        var to = in.flag() ? in.blob() : null;
        var entries = new ByteSink(1 << 10);
        boolean isMore;
        try (var cursor = view.records(from, to, isDescending)) {
            isMore = cursor.next();
            while (isMore && entries.size() < PAGE_BYTES) {
                entries.blob(cursor.key()).blob(cursor.value());
                isMore = cursor.next();
            }
        }
        return new ByteSink(entries.size() + 1)
                .int8(isMore ? 0 : 1)
                .raw(entries.toByteArray())
                .toByteArray();
    }

    private void close(long name) {
        var held = open.remove(name);
        if (held != null) {
            held.use.lock();
            try {
                held.view.close();
            } finally {
                held.use.unlock();
            }
        }
    }

    void closeOlderThan(long ageNanos) {
        long now = System.nanoTime();
        open.forEach((name, held) -> {
            if (now - held.openedNanos > ageNanos) {
                close(name);
            }
        });
    }

    /// Closes all views, because the other node is gone.
    void closeAll() {
        isOver = true;
        open.keySet().forEach(this::close);
        onEnd.accept(this);
    }
}
