package dev.mainstay.sql.session;

import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.Database;

/// Whether a session is a primary's or a standby's, by the role of its node, `ha.route` and
/// `ha.on_demote`. Any thread.
///
/// Two questions differ on a node that has lost the leadership. Pools keep their connections and
/// expect to go on writing, so the session does not become a standby's. Monitors keep theirs too
/// and expect to learn the node's role, so the session is in recovery.
final class SessionRole {

    private final Database database;
    private final SessionSettings settings;

    /// Whether the node has led at some time during this session. Volatile: set by the thread that
    /// sees it first, and never reset.
    private volatile boolean hasLed;

    /// Whether the node led at the last call of [#follow]. Volatile: the constructor runs on
    /// another thread than that method.
    private volatile boolean didLead;

    SessionRole(Database database, SessionSettings settings) {
        this.database = database;
        this.settings = settings;
        didLead = !database.store().isStandby();
        hasLed = didLead;
    }

    /// What `pg_is_in_recovery()` and the replication views go by. A session that has asked for
    /// `ha.route = leader` is shown a primary on every node.
    boolean isInRecovery() {
        if (database.store().isStandby()) {
            return !settings.get("ha.route").equals("leader");
        }
        hasLed = true;
        return false;
    }

    /// Whether the session may only read, and by default reads what this node has. Every other
    /// session writes through the leader.
    boolean isStandby() {
        return isInRecovery() && !(hasLed && settings.get("ha.on_demote").equals("route"));
    }

    /// Notes that the node has begun or ceased to lead; answers whether the session must end.
    boolean follow(boolean leads) {
        boolean isDemoted = didLead && !leads;
        didLead = leads;
        if (leads) {
            hasLed = true;
        }
        return isDemoted && settings.get("ha.on_demote").equals("terminate") && isStandby();
    }
}
