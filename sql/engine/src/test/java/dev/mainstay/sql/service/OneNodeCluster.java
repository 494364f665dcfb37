package dev.mainstay.sql.service;

import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster of the one node that a [MemoryReplica] is.
///
/// @param followers names of others that are said to be there
/// @param sessions which answer for each of them
public record OneNodeCluster(
        MemoryReplica replica,
        List<String> followers,
        Supplier<Sessions> sessions,
        Map<String, String> nodeSettings)
        implements Cluster {

    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    public OneNodeCluster(
            MemoryReplica replica, List<String> followers, Supplier<Sessions> sessions) {
        this(replica, followers, sessions, Map.of());
    }

    public OneNodeCluster withNodeSettings(Map<String, String> settings) {
        return new OneNodeCluster(replica, followers, sessions, settings);
    }

    /// For tests that ask nothing of the cluster.
    public OneNodeCluster() {
        this(
                new MemoryReplica(),
                List.of(),
                () -> {
                    throw new AssertionError("there are no other nodes to ask");
                });
    }

    @Override
    public SortedMap<String, String> sqlAddresses() {
        var addresses = new TreeMap<String, String>();
        for (var address : replica.sqlAddresses) {
            addresses.put(addresses.isEmpty() ? self() : address, address);
        }
        return addresses;
    }

    @Override
    public Position position() {
        try (var view = replica.open()) {
            var now = view.position();
            return new Position(now.lsn(), now.term(), now.micros() - EPOCH_MICROS);
        }
    }

    @Override
    public List<Node> nodes() {
        var role = replica.isStandby() ? "follower" : "leader";
        var addresses = new Addresses("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3", "127.0.0.1:4");
        long lsn = position().lsn();
        var nodes = new ArrayList<Node>();
        nodes.add(
                new Node(
                        self(),
                        role,
                        1,
                        lsn,
                        null,
                        0,
                        "test",
                        "1a2b3c4d",
                        addresses,
                        true,
                        null,
                        null,
                        null));
        var intake =
                new ReplicationProgress(
                        lsn + 1, null, 7, false, 3, new Applied(1, 2, lsn, 0, 0), new Rate(5, 6));
        for (var name : followers) {
            var sender = new Sender(100 + nodes.size(), position().micros());
            nodes.add(
                    new Node(
                            name,
                            "follower",
                            1,
                            lsn,
                            null,
                            0,
                            "test",
                            "1a2b3c4d",
                            addresses,
                            true,
                            sender,
                            intake,
                            null));
        }
        return nodes;
    }

    @Override
    public long stalenessMillis() {
        return 1;
    }

    @Override
    public @Nullable String switchOver(@Nullable String target, Duration patience) {
        replica.setStandby(target != null && !target.equals(self()));
        return target == null ? self() : target;
    }

    @Override
    public void beginSwitchOver(@Nullable String target, Duration patience) {
        var _ = switchOver(target, patience);
    }

    @Override
    public String leaderAddress() {
        return replica.sqlAddresses.getLast();
    }

    @Override
    public int format() {
        return 2;
    }

    @Override
    public byte[] ask(String member, MemberRequest request) {
        return MemberRows.encode(
                MemberRequest.decode(request.encode()) instanceof MemberRequest.AboutSessions known
                        ? sessions.get().answer(known)
                        : List.of());
    }

    @Override
    public String replace(String name, @Nullable String address) {
        throw new AssertionError("the only one");
    }

    @Override
    public String announce(String address, boolean isReplica) {
        return address;
    }

    @Override
    public void promote(String name) {
        throw new AssertionError("the only one");
    }

    @Override
    public List<String> announced() {
        return List.of();
    }

    @Override
    public void remove(String name) {
        throw new AssertionError("the only one");
    }

    @Override
    public List<MemberDigest> verify(Duration patience) {
        return List.of(new MemberDigest(self(), 1, "0", true));
    }

    @Override
    public List<Step> commitSteps() {
        return List.of(new Step("commit", 1, 2, 3, 4));
    }

    @Override
    public List<LogFile> logFiles() {
        return List.of(new LogFile("log_inprogress_0", 1, 0));
    }

    @Override
    public List<Event> events() {
        return List.of();
    }

    /// As if all rows had just been written, then deleted, and lost.
    @Override
    public List<LostCommit> lostCommits() {
        var changes = new ArrayList<Change>();
        try (var view = replica.open();
                var rows = view.records(new byte[] {Keyspace.TABLE}, null, false)) {
            while (rows.next()) {
                var stored = rows.value();
                // A revision of 8 bytes comes before the row.
                var row = Arrays.copyOfRange(stored, 8, stored.length);
                changes.add(new Change(rows.key(), row, false));
                changes.add(new Change(rows.key(), row, true));
            }
        }
        return List.of(
                new LostCommit(1, self(), 1, "postgres", "postgres", 1, 0, 0, true, changes));
    }

    @Override
    public long id() {
        return replica.clusterId;
    }

    @Override
    public String self() {
        return "n1";
    }
}
