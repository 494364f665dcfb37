package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.SlotLock;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.txn.owner.SessionLocks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Builds `pg_locks`: the locks of this node's sessions, and on the leader also those of other
/// nodes' sessions. A session that waits for a row is shown as waiting for the transaction that
/// holds the row.
final class LockView {
    private static final long EPOCH_MILLIS = 946_684_800_000L;

    /// The oid of `pg_locks`.
    private static final long VIEW = 12_073;

    private final Sessions sessions;
    private final List<Map<String, @Nullable Object>> rows = new ArrayList<>();
    private final @Nullable SessionContext reader;

    /// @param reader the querying session, whose lock on `pg_locks` is shown as in PostgreSQL; null
    ///   for a query from another node, which asks each node for its own sessions only
    LockView(Sessions sessions, @Nullable SessionContext reader) {
        this.sessions = sessions;
        this.reader = reader;
    }

    List<Map<String, @Nullable Object>> rows() {
        var owners = sessions.transactions().lockOwners();
        var locks = new ArrayList<>(owners.list());
        if (reader != null) {
            locks.addAll(owners.listRemote(pid -> Sessions.nodeOf(pid) != sessions.node()));
        }
        locks.removeIf(SlotLock::matches);
        var active = new TreeSet<Integer>();
        sessions.open().stream()
                .filter(session -> session.context().block.begun() != null)
                .forEach(session -> active.add(session.processId()));
        locks.stream().filter(lock -> !lock.isAdvisory()).forEach(l -> active.add(l.session()));
        for (int process : active) {
            add("virtualxid", process, TableLockMode.EXCLUSIVE, 0)
                    .put("virtualxid", transaction(process));
        }
        locks.forEach(this::add);
        if (reader != null) {
            var row = add("relation", reader.processId, TableLockMode.ACCESS_SHARE, 0);
            row.put("database", Integer.toUnsignedLong(reader.databaseOid));
            row.put("relation", VIEW);
        }
        return rows;
    }

    private void add(LockStatus lock) {
        if (lock.relation() != 0) {
            var row = add("relation", lock.session(), lock.request().mode(), lock.sinceMillis());
            row.put("database", Integer.toUnsignedLong(lock.database()));
            row.put("relation", Integer.toUnsignedLong(lock.relation()));
        } else if (lock.isAdvisory()) {
            int mode = SessionLocks.isShared(lock) ? TableLockMode.SHARE : TableLockMode.EXCLUSIVE;
            var name = SessionLocks.Name.of(lock);
            var row = add("advisory", lock.session(), mode, lock.sinceMillis());
            row.put("database", Integer.toUnsignedLong(lock.database()));
            row.put("classid", name.number() >>> 32);
            row.put("objid", name.number() & 0xFFFF_FFFFL);
            row.put("objsubid", (short) (name.isPair() ? 2 : 1));
        } else {
            for (int blocker : sessions.blockers(lock.session())) {
                add("virtualxid", lock.session(), TableLockMode.SHARE, lock.sinceMillis())
                        .put("virtualxid", transaction(blocker));
            }
        }
    }

    private static String transaction(int process) {
        return process + "/0";
    }

    private Map<String, @Nullable Object> add(
            String type, int process, int mode, long sinceMillis) {
        var row = new HashMap<String, @Nullable Object>();
        row.put("locktype", type);
        row.put("virtualtransaction", transaction(process));
        row.put("pid", process);
        row.put("mode", LockStatus.MODES.get(mode));
        row.put("granted", sinceMillis == 0);
        row.put("fastpath", false);
        row.put("waitstart", sinceMillis == 0 ? null : (sinceMillis - EPOCH_MILLIS) * 1_000);
        rows.add(row);
        return row;
    }
}
