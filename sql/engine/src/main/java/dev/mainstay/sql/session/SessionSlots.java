package dev.mainstay.sql.session;

import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.change.LogicalMessages;
import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.decode.LogicalDecoder;
import dev.mainstay.sql.decode.SlotChanges;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.SlotLock;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The replication slots as one session uses them. The session holds the [SlotLock] of a slot while
/// it reads or changes the slot, and those of its temporary slots until it drops them. Belongs to
/// the session's thread; any thread may call [#activeNames].
public final class SessionSlots implements ReplicationSlots {

    /// How long to wait for a slot that is in use. Its last client may have left a moment ago.
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    private final SessionContext context;
    private final Map<String, SlotLock> locks = new ConcurrentHashMap<>();
    private final Set<String> temporary = new HashSet<>();

    SessionSlots(SessionContext context) {
        this.context = context;
    }

    private TransactionManager transactions() {
        return context.node.transactions();
    }

    private SlotStore store() {
        return new SlotStore(transactions());
    }

    Set<String> activeNames() {
        return locks.keySet();
    }

    /// Returns a row for each slot that a session of this node uses.
    public static List<Map<String, @Nullable Object>> activeRows(Sessions sessions) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : sessions.open()) {
            session.context()
                    .slots
                    .activeNames()
                    .forEach(name -> rows.add(Map.of("slot", name, "pid", session.processId())));
        }
        return rows;
    }

    /// Returns the process ids of the sessions that use slots, on all members that answer.
    private Map<String, Integer> activeProcesses() {
        var rows = activeRows(context.node);
        rows.addAll(
                MemberRows.ofAllMembers(
                        context.engineServices.cluster(), SessionReport.ACTIVE_SLOTS));
        var processes = new HashMap<String, Integer>();
        for (var row : rows) {
            if (row.get("slot") instanceof String name && row.get("pid") instanceof Integer id) {
                processes.put(name, id);
            }
        }
        return processes;
    }

    @Override
    public List<SlotStatus> all() {
        try (var view = transactions().store().open()) {
            var slots = StoredSlot.all(view);
            boolean mayBeActive =
                    slots.stream()
                            .map(StoredSlot::definition)
                            .anyMatch(slot -> slot.plugin() != null || slot.isTemporary());
            var processes = mayBeActive ? activeProcesses() : Map.<String, Integer>of();
            return slots.stream()
                    .map(slot ->
                            new SlotStatus(
                                    slot.definition(),
                                    slot.settled(view).lsn(),
                                    slot.isKept(view),
                                    walStatus(slot, view),
                                    slot.hasTimedOut(),
                                    processes.get(slot.name())))
                    .toList();
        }
    }

    @Override
    public List<String> problems() {
        try (var view = transactions().store().open()) {
            return StoredSlot.all(view).stream()
                    .map(slot -> slot.problem(view))
                    .filter(Objects::nonNull)
                    .toList();
        }
    }

    private static @Nullable String walStatus(StoredSlot slot, ReadView view) {
        if (!slot.isKept(view)) {
            return slot.lsn() == 0 ? null : "lost";
        }
        return slot.revision() == view.historyFloor() && slot.revision() > 1
                ? "extended"
                : "reserved";
    }

    @Override
    public Definition definition(String name) {
        try (var view = transactions().store().open(Recency.STRICT)) {
            return StoredSlot.find(view, name).definition();
        }
    }

    @Override
    public long create(Definition slot, boolean keepsHistory) {
        if (slot.plugin() != null && context.block.hasWritten()) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "cannot create logical replication slot in transaction that has performed"
                            + " writes");
        }
        return createAt(
                slot,
                () -> {
                    try (var view = transactions().store().open(Recency.STRICT)) {
                        return keepsHistory ? view.position() : null;
                    }
                });
    }

    /// Creates a slot that has the transactions after a position. For a logical slot, `start` is
    /// called when the database's writers so far have ended, and all later ones keep change logs.
    long createAt(Definition slot, Supplier<@Nullable Position> start) {
        long most = context.settings.number("max_replication_slots");
        Supplier<Long> creation = () -> store().create(slot, start.get(), most);
        var changeLogs = new ChangeLogSwitch(transactions());
        return add(
                slot,
                slot.plugin() == null
                        ? creation
                        : () -> changeLogs.whileOn(context.transaction(), creation));
    }

    @Override
    public long emit(boolean isTransactional, String prefix, byte[] content) {
        context.modes.checkNotStandby("pg_logical_emit_message()");
        var message = new ChangeRecord.Message(isTransactional, prefix, content);
        if (isTransactional) {
            return LogicalMessages.add(context.transaction(), message);
        }
        context.attempt.beforeLastingEffect();
        return LogicalMessages.commit(transactions(), context.databaseOid, message);
    }

    @Override
    public long copy(String original, Definition copy) {
        return add(
                copy,
                () ->
                        store().copy(
                                        original,
                                        copy,
                                        context.settings.number("max_replication_slots")));
    }

    private long add(Definition slot, Supplier<Long> creation) {
        var name = slot.name();
        ReplicationSlots.checkName(name);
        checkFailover(slot);
        if (slot.plugin() != null) {
            LogicalDecoder.checkPlugin(slot.plugin());
        }
        context.attempt.beforeLastingEffect();
        // Taking the lock would count as a use of the slot that has the name.
        if (locks.containsKey(name) || store().isPermanent(name) || !tryLock(name, false)) {
            throw SlotStore.exists(name);
        }
        try {
            long lsn = creation.get();
            if (slot.isTemporary()) {
                temporary.add(name);
            }
            return lsn;
        } finally {
            unlock(name);
        }
    }

    private static void checkFailover(Definition slot) {
        if (slot.isFailover() && slot.isTemporary()) {
            throw SqlErrors.notSupported("cannot enable failover for a temporary replication slot");
        }
    }

    /// Changes the options of a logical slot; null keeps an option.
    void alter(String name, @Nullable Boolean isTwoPhase, @Nullable Boolean isFailover) {
        var _ =
                using(
                        name,
                        true,
                        () -> {
                            var old = definition(name);
                            if (old.plugin() == null) {
                                throw SqlErrors.notSupported(
                                        "cannot use ALTER_REPLICATION_SLOT with a physical"
                                                + " replication slot");
                            }
                            var slot =
                                    old.with()
                                            .name(name)
                                            .isTwoPhase(
                                                    Objects.requireNonNullElse(
                                                            isTwoPhase, old.isTwoPhase()))
                                            .isFailover(
                                                    Objects.requireNonNullElse(
                                                            isFailover, old.isFailover()))
                                            .build();
                            checkFailover(slot);
                            if (!slot.equals(old)) {
                                store().redefine(slot);
                            }
                            return slot;
                        });
    }

    private boolean tryLock(String name, boolean waits) {
        context.attempt.beforeLastingEffect();
        var deadline = Deadline.in(PATIENCE);
        while (true) {
            var lock = SlotLock.tryTake(transactions(), context.processId, name);
            if (lock != null) {
                locks.put(name, lock);
                return true;
            }
            if (!waits && deadline.hasPassed()) {
                return false;
            }
            var _ = ClusterWait.withoutDeadline(WaitEvent.REPLICATION_SLOT).pause(RETRY_PAUSE);
        }
    }

    /// Releases a slot's lock, unless the slot is one of the session's temporary ones.
    private void unlock(String name) {
        // A second run of the statement would not get the changes that the first has consumed.
        context.attempt.forbid();
        var lock = temporary.contains(name) ? null : locks.remove(name);
        if (lock != null) {
            lock.close();
        }
    }

    /// Throws if another session may have used a slot that this session has locked.
    void checkLocked(String name) {
        if (!Objects.requireNonNull(locks.get(name)).isKept()) {
            temporary.remove(name);
            throw new SqlException(
                            SqlState.OBJECT_IN_USE,
                            "replication slot \""
                                    + name
                                    + "\" is no longer active for this session")
                    .withDetail(
                            "The leader was out of reach, and another session may have used the"
                                    + " slot.");
        }
    }

    /// Runs `work` while the slot is active for this session.
    private <T> T using(String name, boolean waits, Supplier<T> work) {
        if (!temporary.contains(name) && !tryLock(name, waits)) {
            var process = activeProcesses().get(name);
            throw new SqlException(
                    SqlState.OBJECT_IN_USE,
                    "replication slot \"%s\" is active for %s"
                            .formatted(
                                    name,
                                    process == null
                                            ? "a session on another node"
                                            : "PID " + process));
        }
        try {
            checkLocked(name);
            return work.get();
        } finally {
            unlock(name);
        }
    }

    @Override
    public long advance(String name, long lsn) {
        return using(
                name,
                false,
                () -> {
                    var slot = definition(name);
                    if (slot.plugin() != null) {
                        checkDatabase(slot);
                    }
                    return store().advance(name, lsn);
                });
    }

    @Override
    public void drop(String name, boolean waits) {
        var _ =
                using(
                        name,
                        waits,
                        () -> {
                            store().drop(name);
                            return temporary.remove(name);
                        });
    }

    boolean hasTemporary() {
        return !temporary.isEmpty();
    }

    /// Drops the session's temporary slots. As in PostgreSQL, any error does so too.
    void dropTemporary() {
        for (var name : temporary.isEmpty() ? List.<String>of() : List.copyOf(temporary)) {
            try {
                drop(name, false);
            } catch (SqlException _) {
                // The leader drops a temporary slot that has no lock.
                temporary.remove(name);
                unlock(name);
            }
        }
    }

    private void checkDatabase(Definition slot) {
        if (slot.database() != context.databaseOid) {
            throw SqlErrors.wrongState(
                    "replication slot \"" + slot.name() + "\" was not created in this database");
        }
    }

    /// Makes a logical slot active, and passes it to `reader` with the source for its decoder.
    ///
    /// @param position up to where the consumer has read; 0 if it does not say
    <T> T decoding(
            String name,
            long position,
            Supplier<SqlException> lost,
            BiFunction<StoredSlot, LogicalDecoder.Source, T> reader) {
        return using(
                name,
                false,
                () -> {
                    StoredSlot slot;
                    boolean isInherited;
                    // After the strict read, this node has all that the slot's last reader has
                    // seen.
                    try (var view = transactions().store().open(Recency.STRICT)) {
                        slot = StoredSlot.find(view, name).settled(view);
                        if (slot.definition().plugin() == null) {
                            throw SqlErrors.wrongState(
                                    "cannot use physical replication slot for logical decoding");
                        }
                        checkDatabase(slot.definition());
                        if (!slot.isKept(view)) {
                            throw lost.get();
                        }
                        isInherited = slot.checkForks(view, position);
                    }
                    if (isInherited) {
                        store().confirm(name, slot.lsn(), slot.isStreamed());
                    }
                    return reader.apply(
                            slot,
                            new LogicalDecoder.Source(
                                    transactions(),
                                    context.env,
                                    () -> context.node.currentCatalog(context.databaseOid),
                                    lost));
                });
    }

    @Override
    public Iterator<@Nullable Object> changes(ChangeRequest request) {
        Supplier<SqlException> lost =
                () ->
                        SqlErrors.wrongState(
                                        "can no longer get changes from replication slot \""
                                                + request.slot()
                                                + "\"")
                                .withDetail(
                                        "This slot has never previously reserved WAL, or it has"
                                                + " been invalidated.");
        return decoding(
                request.slot(), 0, lost, (slot, source) -> SlotChanges.read(source, slot, request));
    }
}
