package dev.mainstay.sql.error;

/// What a session waits for, as `pg_stat_activity` names it. Waits for locks are named after the
/// lock.
public enum WaitEvent {
    CLIENT_READ("Client", "ClientRead"),
    CLIENT_WRITE("Client", "ClientWrite"),
    SLEEP("Timeout", "PgSleep"),

    /// A commit waits until a majority has it on disk.
    WAL_WRITE("LWLock", "WALWrite"),

    /// A commit waits for the members in `synchronous_standby_names`.
    SYNC_REP("IPC", "SyncRep"),

    /// No leader is known, or the leader cannot be reached or does not serve yet.
    LEADER_SEARCH("IPC", "LeaderSearch"),

    /// The leader has yet to answer a request.
    LEADER_REPLY("IPC", "LeaderReply"),

    /// Any member has yet to answer a request.
    MEMBER_REPLY("IPC", "MemberReply"),

    /// A worker or another member has yet to compute a range of a parallel scan.
    EXECUTE_GATHER("IPC", "ExecuteGather"),

    /// A read waits for a read index, and until this node has applied that index.
    READ_BARRIER("IPC", "ReadBarrier"),

    /// This node has yet to apply a part of the log.
    LOG_APPLY("IPC", "LogApply"),

    /// This node has just started, or a new cluster has yet to agree on its format.
    NODE_START("IPC", "NodeStart"),

    /// A switchover, a change of the members, or a request to the archiver is under way.
    CLUSTER_CHANGE("IPC", "ClusterChange"),

    /// Another session uses a replication slot, or the slot's consumer is behind.
    REPLICATION_SLOT("IPC", "ReplicationSlot"),

    /// The archive or a subscription's publisher has yet to answer.
    EXTERNAL_REPLY("IPC", "ExternalReply"),

    /// A load or a large transaction lets the members keep up.
    BULK_PACING("Timeout", "BulkPacing");

    public final String type;
    public final String label;

    WaitEvent(String type, String label) {
        this.type = type;
        this.label = label;
    }
}
