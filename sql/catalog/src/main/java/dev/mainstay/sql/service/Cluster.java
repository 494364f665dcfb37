package dev.mainstay.sql.service;

import dev.mainstay.sql.error.SqlException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster as this node knows it, for SQL functions and system views. Times are microseconds
/// since 2000-01-01 UTC.
public interface Cluster {

    /// Returns the position of this node's state.
    Position position();

    /// Asks all nodes for their status, this one included. Takes up to a second if one does not
    /// respond, and a few seconds if one is busy.
    List<Node> nodes();

    /// Like [#nodes] with half the calls, for a caller that needs no positions in the log.
    default List<Node> nodeRoles() {
        return nodes();
    }

    /// Returns an upper bound of the staleness of this node's state, proven without trusting
    /// clocks; -1 if none was ever proven.
    long stalenessMillis();

    /// Transfers the leadership to a node, or to any other if `target` is null. Returns the new
    /// leader's name, or null if the transfer takes longer than `patience`.
    @Nullable String switchOver(@Nullable String target, Duration patience);

    /// Like [#switchOver], but returns as soon as the target is known to be eligible.
    void beginSwitchOver(@Nullable String target, Duration patience);

    /// Returns the leader's SQL address as `host:port`, or null if no leader is known. Sends no
    /// request.
    @Nullable String leaderAddress();

    /// Returns the members' SQL addresses by their names. Sends no request.
    SortedMap<String, String> sqlAddresses();

    /// Returns the newest format that the log may use, which all members can read.
    int format();

    /// Returns the roles of the etcd API that were granted to the account of a SQL role.
    default Set<String> etcdRoles(int oid) {
        return Set.of();
    }

    /// Returns the cluster's id, which never changes.
    long id();

    /// Returns a text that is equal on the nodes between which a session may move. Unlike [#id], it
    /// tells a primary from its standby, which may lack commits, also after a promotion.
    default String lineage() {
        return Long.toString(id());
    }

    /// Allows a new member with this address to join, and returns the text that tells it where to
    /// find the cluster.
    ///
    /// @param isReplica whether it joins without a vote
    String announce(String address, boolean isReplica);

    /// Like [#announce], for a replica that follows the member `upstream` instead of the leader.
    default String announceCascading(String address, String upstream) {
        throw SqlException.unsupported("a cascading replica");
    }

    /// Returns the nodes that pull entries from this node: cascading replicas, and nodes of standby
    /// clusters.
    default List<Node> downstreams() {
        return List.of();
    }

    /// Returns null unless this node pulls its entries from another node.
    default @Nullable Upstream upstream() {
        return null;
    }

    /// Describes the members that answer, but are slow, half broken or about to fail.
    default List<String> memberProblems() {
        return List.of();
    }

    /// Returns whether a majority can rely on the member.
    default boolean isReliable(Node member) {
        return member.isUp();
    }

    /// Describes the wrong clocks among some members, and commit times that are ahead of the clock.
    default List<String> clockProblems(List<String> members) {
        return List.of();
    }

    default Site site() {
        return Site.PRIMARY;
    }

    /// The role of this node's whole cluster.
    enum Site {
        PRIMARY,
        STANDBY,
        /// A former primary that takes no more writes.
        FENCED
    }

    /// @param sqlAddress null if this node has no upstream now, or follows an archive
    /// @param isStreaming whether the entries that a leader commits reach this node
    record Upstream(@Nullable String sqlAddress, boolean isStreaming) {}

    /// Removes a member and allows a new one of the same kind to join, like [#remove] and
    /// [#announce]. Removes nothing if the address is not acceptable.
    ///
    /// @param address null for the old member's address
    String replace(String name, @Nullable String address);

    /// Gives a replica a vote, once it has caught up.
    void promote(String name);

    /// Returns the addresses of announced members that have not joined yet.
    List<String> announced();

    /// Removes a member, unless the remaining members would lack a majority. A member that is only
    /// [#announced] has no name yet, and is named by its address.
    void remove(String name);

    /// Has all members report a digest of their state at one log position, and waits for them.
    List<MemberDigest> verify(Duration patience);

    /// Returns the latencies of the steps of commits on this node.
    List<Step> commitSteps();

    /// Lists the files of this node's log.
    List<LogFile> logFiles();

    /// Returns the cluster's events, oldest first.
    List<Event> events();

    /// Returns the asynchronous commits that were lost in a change of leader, oldest first.
    List<LostCommit> lostCommits();

    /// Sends a request to all members, this one included. Returns the replies by member name; a
    /// member that does not respond within a second has an empty reply.
    default SortedMap<String, byte[]> ask(MemberRequest request) {
        return new TreeMap<>();
    }

    /// Sends a request to those of these members that still exist.
    default SortedMap<String, byte[]> askEach(List<String> members, MemberRequest request) {
        var replies = new TreeMap<String, byte[]>();
        members.forEach(member -> replies.put(member, ask(member, request)));
        return replies;
    }

    /// Sends a request to one member. Fails with 42704 if there is no such member.
    byte[] ask(String member, MemberRequest request);

    /// Returns this node's host-based authentication rules, in order.
    default List<HbaRuleRow> hbaRules() {
        return List.of();
    }

    /// Returns the values that PostgreSQL's settings of files, TLS and addresses have on this node,
    /// such as `data_directory`.
    Map<String, String> nodeSettings();

    /// Returns the archive's service; null if this node cannot archive.
    default @Nullable ArchiveService archive() {
        return null;
    }

    /// Returns this node's name.
    String self();

    /// The position of a node's state.
    ///
    /// @param lsn the bytes of applied commands; the same state has the same LSN on every node
    /// @param term the term of the last applied command
    /// @param micros when the last transaction was committed
    record Position(long lsn, long term, long micros) {}

    /// The status of one member.
    ///
    /// @param role leader, follower, replica, candidate, joining, standby_leader, standby or down
    /// @param lsn up to where it has certainly applied all transactions; null if this node cannot
    ///   tell
    /// @param lagMicros the age of the oldest transaction that it lacks; null if it lacks none
    /// @param lagEntries how far it is behind the newest node that responded; -1 if it is down
    /// @param commit the commit of its build; null if it is unknown
    /// @param votes false for a replica, which no majority needs
    /// @param sender the process that replicates to it, if this node does
    /// @param intake null if it has not reported, because it is down
    /// @param upstream the node that it pulls from, or empty if it has none now; null for a member
    ///   that the leader replicates to
    record Node(
            String name,
            String role,
            long term,
            @Nullable Long lsn,
            @Nullable Long lagMicros,
            long lagEntries,
            String version,
            @Nullable String commit,
            Addresses addresses,
            boolean votes,
            @Nullable Sender sender,
            @Nullable ReplicationProgress intake,
            @Nullable String upstream) {

        public boolean isUp() {
            return !role.equals("down");
        }

        public boolean isLeader() {
            return role.equals("leader");
        }
    }

    /// A node's own report of how it receives and applies the log.
    ///
    /// @param flushedLsn up to where it certainly has all transactions on disk
    /// @param flushLagMicros the age of the oldest transaction that its disk lacks; null if none
    /// @param stalenessMillis see [Cluster#stalenessMillis]; also -1 while its reads are paused
    /// @param isCopying whether it is fetching a checkpoint from the leader
    /// @param format the newest format that it reads
    /// @param rate null if it has not reported one
    record ReplicationProgress(
            long flushedLsn,
            @Nullable Long flushLagMicros,
            long stalenessMillis,
            boolean isCopying,
            int format,
            Applied applied,
            @Nullable Rate rate) {}

    /// The bytes of transactions that a node applies per second: recently, and at its peak since it
    /// started.
    record Rate(long now, long peak) {}

    /// What a node has applied since the cluster was created, even if its reads are paused or
    /// delayed.
    ///
    /// @param waiting the entries that it knows to be committed and has not applied
    /// @param micros when the last applied entry was committed
    record Applied(long entries, long revision, long bytes, long waiting, long micros) {}

    /// The process that replicates the log to a node.
    ///
    /// @param processId the operating system's process id
    record Sender(int processId, long startMicros) {}

    /// The digest of one member's state, at a position that all members have reached.
    ///
    /// @param digest null if the member has not responded
    /// @param isSame whether most members have the same digest; null if that is unknown
    record MemberDigest(
            String member, long index, @Nullable String digest, @Nullable Boolean isSame) {}

    /// The latency of one step of commits over the last minutes, in microseconds.
    record Step(String name, long count, long mean, long p99, long max) {}

    record LogFile(String name, long size, long micros) {}

    /// An asynchronous commit that was acknowledged and then lost.
    ///
    /// @param id the transaction's id
    /// @param member the member that acknowledged it, as the leader of `term`
    /// @param committedMicros when it was acknowledged
    /// @param noticedMicros when it was found to be lost
    /// @param isCertain whether it was certainly lost; otherwise its outcome is forgotten
    /// @param changes its writes, in stored form
    record LostCommit(
            long id,
            String member,
            long term,
            String database,
            String user,
            int processId,
            long committedMicros,
            long noticedMicros,
            boolean isCertain,
            List<Change> changes) {

        /// A record may be deleted after this time.
        public static final long KEPT_MICROS = Duration.ofDays(30).toSeconds() * 1_000_000;
    }

    /// One write of a lost commit.
    ///
    /// @param row the written row, or for a deletion the row that this node still has; null if it
    ///   has none
    record Change(byte[] key, byte @Nullable [] row, boolean isDeleted) {}

    /// A line of `pg_hba.conf`. If the line is invalid, all fields after `line` but `error` are
    /// null.
    ///
    /// @param file null for a default rule
    record HbaRuleRow(
            @Nullable String file,
            int line,
            @Nullable String type,
            @Nullable List<String> databases,
            @Nullable List<String> users,
            @Nullable String address,
            @Nullable String netmask,
            @Nullable String method,
            @Nullable List<String> options,
            @Nullable String error) {}

    /// The kinds of [Event].
    enum Kind {
        LEADER,
        JOINED,
        LEFT,
        SETTING,
        DIVERGED,
        OTHER;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// An entry of the cluster's event log.
    ///
    /// @param member the member that it concerns; empty if none
    /// @param term the term of the leader that recorded it
    /// @param change only for [Kind#LEADER]
    record Event(
            long micros,
            Kind kind,
            String member,
            long term,
            String detail,
            @Nullable LeaderChange change) {}

    /// The details of a change of leader. Unknown times are 0.
    ///
    /// @param previous the previous leader; empty if there was none
    /// @param reason switchover, failover or start
    /// @param heardMicros when a member last heard from the old leader
    /// @param detectedMicros when the new leader became a candidate
    /// @param committedMicros when it committed its first transaction
    /// @param lsn the LSN from which it continued
    record LeaderChange(
            String previous,
            String reason,
            long heardMicros,
            long detectedMicros,
            long committedMicros,
            long lsn) {}

    /// A member's addresses, each as `host:port`.
    record Addresses(String sql, String grpc, String raft, String http) {

        /// Formats an address as a libpq connection string.
        public static String connectionText(String address) {
            int colon = address.lastIndexOf(':');
            var host = address.substring(0, colon).replace("[", "").replace("]", "");
            return "host=%s port=%s".formatted(host, address.substring(colon + 1));
        }
    }
}
