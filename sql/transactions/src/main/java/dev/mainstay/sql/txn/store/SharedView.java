package dev.mainstay.sql.txn.store;

import dev.mainstay.statemachine.mvcc.History;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.storage.ByteCursor;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A reference-counted view, which is closed when its last reader closes. Thread-safe.
public final class SharedView {

    private final ReadView view;

    /// Guarded by `this`.
    private int readers;

    private final Reader owner;

    /// @param view is owned and closed by this object from now on
    public SharedView(ReadView view) {
        this.view = view;
        readers = 1;
        owner = new Reader();
    }

    /// Returns the first reader's handle. Once that handle is closed, no further reader can join.
    public ReadView owner() {
        return owner;
    }

    /// Returns a handle for another reader, or null if the owner has closed its handle.
    public synchronized @Nullable ReadView join() {
        if (owner.isClosed) {
            return null;
        }
        readers++;
        return new Reader();
    }

    private synchronized void leave(Reader reader) {
        if (!reader.isClosed) {
            reader.isClosed = true;
            readers--;
            if (readers == 0) {
                view.close();
            }
        }
    }

    private final class Reader implements ReadView {

        /// Guarded by the shared view.
        private boolean isClosed;

        @Override
        public Position position() {
            return view.position();
        }

        @Override
        public long kvFloor() {
            return view.kvFloor();
        }

        @Override
        public long historyFloor() {
            return view.historyFloor();
        }

        @Override
        public long outcomeFloor() {
            return view.outcomeFloor();
        }

        @Override
        public @Nullable Version get(Key key) {
            return view.get(key);
        }

        @Override
        public @Nullable Version get(Key key, long revision) {
            return view.get(key, revision);
        }

        @Override
        public byte @Nullable [] record(byte[] key) {
            return view.record(key);
        }

        @Override
        public ByteCursor records(byte[] from, byte @Nullable [] to, boolean descending) {
            return view.records(from, to, descending);
        }

        @Override
        public void scan(KeyRange range, long revision, boolean descending, Visitor visitor) {
            view.scan(range, revision, descending, visitor);
        }

        @Override
        public long count(KeyRange range, long revision) {
            return view.count(range, revision);
        }

        @Override
        public long growth(KeyRange range, long since) {
            return view.growth(range, since);
        }

        @Override
        public boolean hasHistory() {
            return view.hasHistory();
        }

        @Override
        public History history() {
            return view.history();
        }

        @Override
        public Optional<LeaseState> lease(long id) {
            return view.lease(id);
        }

        @Override
        public List<LeaseState> leases() {
            return view.leases();
        }

        @Override
        public List<Key> leaseKeys(long id, long bytesMax) {
            return view.leaseKeys(id, bytesMax);
        }

        @Override
        public byte @Nullable [] setting(String name) {
            return view.setting(name);
        }

        @Override
        public List<Setting> settings(String prefix) {
            return view.settings(prefix);
        }

        @Override
        public void close() {
            leave(this);
        }
    }
}
