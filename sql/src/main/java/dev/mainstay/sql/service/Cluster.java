package dev.mainstay.sql.service;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster as this node knows it. Times count microseconds since 2000-01-01 UTC.
public interface Cluster {

    /// How far this node's state is.
    Position position();

    /// Asks all nodes how they stand, this one included. Takes up to a second if one is silent.
    List<Node> nodes();

    /// At most so old is this node's state, proven without trusting clocks; -1 if it never was.
    long stalenessMillis();

    /// Hands the leadership over to a node, null being any other. Answers the leader's name once it
    /// leads, or null if that takes longer than `patience`.
    @Nullable String switchOver(@Nullable String target, Duration patience);

    /// As [#switchOver], but returns once the target is known to be one that may lead.
    void beginSwitchOver(@Nullable String target, Duration patience);

    /// `host:port` of the leader's SQL; null if no leader is known. Asks nobody.
    @Nullable String leaderAddress();

    /// The format up to which the log may carry commands: one that all members read.
    int format();

    /// The cluster's number, the same for its whole life.
    long id();

    /// Lets a new member join that the others will reach at this address; answers where it finds
    /// them.
    ///
    /// @param isReplica whether it will have no vote
    String announce(String address, boolean isReplica);

    /// Takes a member away and lets a new one of its kind join, as [#remove] and [#announce].
    /// Nobody is taken away if the address will not do.
    ///
    /// @param address null for that of the old one
    String replace(String name, @Nullable String address);

    /// Gives a replica a vote, once it has caught up.
    void promote(String name);

    /// Addresses of new members that have not joined yet.
    List<String> announced();

    /// Takes a member away, unless those that stay have no majority then. One that is [#announced]
    /// has no name yet, and goes by its address.
    void remove(String name);

    /// Has all members say what they hold at one position of the log, and waits for their answers.
    List<Replica> verify(Duration patience);

    /// How long the steps of commits have taken here.
    List<Step> commitSteps();

    /// The files of this node's log.
    List<LogFile> logFiles();

    /// What has happened, oldest first.
    List<Event> events();

    /// Commits that did not wait for a majority and were lost with a leader, oldest first.
    default List<LostCommit> lostCommits() {
        return List.of();
    }

    /// Asks the sessions of all members, this one included. Answers by the members' names; nothing
    /// from one that has not answered within a second.
    default SortedMap<String, byte[]> askSessions(byte[] question) {
        return new TreeMap<>();
    }

    /// The same of one member; 42704 if there is none of this name.
    byte[] askSessions(String member, byte[] question);

    /// By which rules this node lets users in, in their order.
    default List<SignOnRule> signOnRules() {
        return List.of();
    }

    /// This node's name.
    String self();

    /// @param lsn bytes of applied commands, the same number for the same state on every node
    /// @param term of the leader that the last of them came from
    /// @param micros when the last transaction was committed
    record Position(long lsn, long term, long micros) {}

    /// @param role leader, follower, replica, candidate, joining or down
    /// @param lsn up to where it certainly shows all transactions; null if this node cannot tell
    /// @param lagMicros the age of the oldest transaction that it lacks; null if it lacks none
    /// @param lagEntries behind the newest node that answered; -1 for one that is down
    /// @param votes false for a replica: no majority needs it
    /// @param sender what feeds it, if this node does
    /// @param intake null if it has not told: it is down, or runs an older release
    record Node(
            String name,
            String role,
            long term,
            @Nullable Long lsn,
            @Nullable Long lagMicros,
            long lagEntries,
            String version,
            Addresses addresses,
            boolean votes,
            @Nullable Sender sender,
            @Nullable Intake intake) {

        public boolean isUp() {
            return !role.equals("down");
        }

        public boolean isLeader() {
            return role.equals("leader");
        }
    }

    /// How a node takes the log in, by its own words.
    ///
    /// @param flushedLsn up to where it certainly has all transactions on disk
    /// @param flushLagMicros the age of the oldest transaction that its disk lacks; null if none
    /// @param stalenessMillis see [#stalenessMillis]; -1 also while its queries are paused
    /// @param isCopying whether it fetches the whole state of the leader
    /// @param format the newest that it reads
    /// @param rate null if it has not told
    record Intake(
            long flushedLsn,
            @Nullable Long flushLagMicros,
            long stalenessMillis,
            boolean isCopying,
            int format,
            Applied applied,
            @Nullable Rate rate) {}

    /// Bytes of transactions that a node applies in a second: of late, and the most since it
    /// started.
    record Rate(long now, long peak) {}

    /// What a node has applied since the cluster began, whatever its queries show.
    ///
    /// @param waiting entries that it knows to be committed and has not applied
    /// @param micros when the last of them was committed
    record Applied(long entries, long revision, long bytes, long waiting, long micros) {}

    /// What sends the log to a node.
    ///
    /// @param processId as the operating system's tools show it
    record Sender(int processId, long startMicros) {}

    /// What one member holds at a position that all have reached.
    ///
    /// @param digest null if it has not answered
    /// @param isSame whether most members hold the same; null if that is not known
    record Replica(String member, long index, @Nullable String digest, @Nullable Boolean isSame) {}

    /// A step of many commits; times are those of the last minutes, in microseconds.
    record Step(String name, long count, long mean, long p99, long max) {}

    record LogFile(String name, long size, long micros) {}

    /// @param id the transaction's number
    /// @param member that had acknowledged it, leading in `term`
    /// @param committedMicros when that was
    /// @param noticedMicros when it was found to be lost
    /// @param isCertain whether it certainly was; else nobody remembers what became of it
    /// @param changes what it had written, in the store's own form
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

        /// After so long one may be forgotten.
        public static final long KEPT_MICROS = Duration.ofDays(30).toSeconds() * 1_000_000;
    }

    /// @param row as it was written, or for a deleted one as this node has it still; null if it has
    ///   none
    record Change(byte[] key, byte @Nullable [] row, boolean isDeleted) {}

    /// A row of `pg_hba.conf`; all but `line` and `error` are null if it cannot be used.
    record SignOnRule(
            int line,
            @Nullable String type,
            @Nullable List<String> databases,
            @Nullable List<String> users,
            @Nullable String address,
            @Nullable String netmask,
            @Nullable String method,
            @Nullable List<String> options,
            @Nullable String error) {}

    /// What is worth to be remembered.
    enum Kind {
        LEADER,
        JOINED,
        LEFT,
        SETTING,
        OTHER;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param member whom it is about; empty if nobody
    /// @param term of the leader that has seen it
    /// @param change for [Kind#LEADER] only
    record Event(
            long micros,
            Kind kind,
            String member,
            long term,
            String detail,
            @Nullable LeaderChange change) {}

    /// How one leader followed another. Times are 0 where they are not known.
    ///
    /// @param previous empty if there was none
    /// @param reason switchover, failover or start
    /// @param heardMicros when the new leader had heard of the old one last
    /// @param detectedMicros when it began to stand for election
    /// @param committedMicros when the first transaction was committed again
    /// @param lsn where the new leader went on
    record LeaderChange(
            String previous,
            String reason,
            long heardMicros,
            long detectedMicros,
            long committedMicros,
            long lsn) {}

    /// Each `host:port`.
    record Addresses(String sql, String grpc, String raft, String http) {

        /// One of them as libpq takes it.
        public static String connectionText(String address) {
            int colon = address.lastIndexOf(':');
            var host = address.substring(0, colon).replace("[", "").replace("]", "");
            return "host=%s port=%s".formatted(host, address.substring(colon + 1));
        }
    }
}
