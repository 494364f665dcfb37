package dev.mainstay.sql.table.write;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.DeferredChecks;
import dev.mainstay.sql.txn.Transaction;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The checks or trigger calls that wait for the end of a statement, in order. Each event is a row
/// that may spill: the arguments, followed by the [Action]. Belongs to one statement's thread.
final class EventQueue {

    private final Execution execution;

    /// One instance of each action, which stays on the heap when its events spill.
    private final Map<Identity, Action> actions = new HashMap<>();

    private @Nullable RowStore events;
    private RowStore.@Nullable Reader reader;

    enum Kind {
        PARENT_CHECK,
        CHILD_CHECK,
        RESTRICT_CHECK,
        UNIQUE_CHECK,
        ON_INSERT,
        ON_UPDATE,
        ON_DELETE
    }

    /// Equal for actions that do the same with the same arguments.
    ///
    /// @param oid the constraint or trigger
    /// @param layout the table that was written
    /// @param role the role as which a trigger runs; 0 for the role that is current when it fires
    record Identity(Kind kind, int oid, TableLayout layout, int role) {

        Identity(Kind kind, int oid, TableLayout layout) {
            this(kind, oid, layout, 0);
        }
    }

    /// @param locks used if the action is deferred
    record Action(
            Identity identity,
            Consumer<@Nullable Object[]> body,
            DeferredChecks.@Nullable PredictedLocks locks) {

        Action(Identity identity, Consumer<@Nullable Object[]> body) {
            this(identity, body, null);
        }
    }

    /// The events that wait for the end of the transaction.
    record DeferredLog(RowStore rows) implements DeferredChecks.Log {

        @Override
        public long end() {
            return rows.end();
        }

        @Override
        public void add(@Nullable Object[] row) {
            rows.add(row);
        }

        @Override
        public void forEach(long from, long to, Consumer<@Nullable Object[]> action) {
            var reader = rows.read(from);
            while (reader.position() < to) {
                action.accept(Objects.requireNonNull(reader.next()));
            }
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    EventQueue(Execution execution) {
        this.execution = execution;
    }

    /// Returns a store for rows that a writing statement collects. PostgreSQL needs no temporary
    /// file for these rows, so they do not count against `temp_file_limit`.
    static RowStore newStore(Transaction transaction) {
        return new RowStore(transaction.collectionLimit(), transaction.tempDirectory());
    }

    void add(Action action, @Nullable Object[] arguments) {
        if (events == null) {
            events = newStore(execution.transaction());
            reader = events.read();
            execution.onClose(events::close);
        }
        @Nullable Object[] event = Arrays.copyOf(arguments, arguments.length + 1);
        event[arguments.length] = actions.computeIfAbsent(action.identity, _ -> action);
        events.add(event);
    }

    /// Runs the events, also those that they add.
    void runAll() {
        if (events == null || reader == null) {
            return;
        }
        for (var event = reader.next(); event != null; event = reader.next()) {
            execution.checkCancelled();
            var action = (Action) Objects.requireNonNull(event[event.length - 1]);
            action.body.accept(Arrays.copyOf(event, event.length - 1));
        }
        events.clear();
        reader.rewind();
    }
}
