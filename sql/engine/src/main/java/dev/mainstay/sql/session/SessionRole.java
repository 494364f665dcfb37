package dev.mainstay.sql.session;

import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.TransactionManager;

/// Decides whether a session acts as on a primary or as on a standby, from the role of its node,
/// `ha.route` and `ha.on_demote`. Thread-safe.
///
/// On a node that has lost the leadership, [#isStandby] and [#isInRecovery] differ by default.
/// Pools keep their connections and expect to go on writing, so the session is no standby. Monitors
/// keep their connections too and expect to learn the node's role, so the session is in recovery.
public final class SessionRole {

    private final TransactionManager transactions;
    private final SessionSettings settings;

    /// Whether the node has led at some time during this session. Volatile: set by the thread that
    /// sees it first, and never reset.
    private volatile boolean hasLed;

    /// Whether the node led at the last call of [#follow]. Volatile: the constructor runs on
    /// another thread than that method.
    private volatile boolean didLead;

    SessionRole(TransactionManager transactions, SessionSettings settings) {
        this.transactions = transactions;
        this.settings = settings;
        didLead = !transactions.store().isStandby();
        hasLed = didLead;
    }

    /// The value for `pg_is_in_recovery()` and the replication views. A session with `ha.route =
    /// leader` sees a primary on every node, unless the whole cluster is read-only.
    public boolean isInRecovery() {
        if (transactions.store().isStandby()) {
            return !settings.get("ha.route").equals("leader") || transactions.store().isReadOnly();
        }
        hasLed = true;
        return false;
    }

    /// Whether the session is read-only, and by default reads this node's local state. Every other
    /// session writes through the leader.
    public boolean isStandby() {
        return isInRecovery()
                && (!hasLed
                        || !settings.get("ha.on_demote").equals("route")
                        || transactions.store().isReadOnly());
    }

    /// Records that the node has begun or ceased to lead. Returns whether the session must be
    /// terminated.
    boolean follow(boolean leads) {
        boolean isDemoted = didLead && !leads;
        didLead = leads;
        if (leads) {
            hasLed = true;
        }
        return isDemoted && settings.get("ha.on_demote").equals("terminate") && isStandby();
    }
}
