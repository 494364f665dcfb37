package dev.mainstay.server.group;

import static dev.mainstay.server.group.ThreeMembers.clientOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ratis.LocalGroup;
import dev.mainstay.server.cluster.DigestCheck;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.cluster.LogStatistics;
import dev.mainstay.server.cluster.NodeCluster;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.server.sql.commit.AsyncCommitTracker;
import dev.mainstay.server.sql.commit.CommitTimes;
import dev.mainstay.server.sql.commit.GatewayStore;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.setting.StandbyNames;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.store.SyncStandbyRule;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.Await;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// SQL on a group of three: the freshness of reads, and the members' status.
class SqlReplicationTest {

    /// A minute's worth, unless there is news.
    private static final int LOOKS = 3_000;

    @TempDir private static Path root;

    private static ThreeMembers members;

    @BeforeAll
    static void start() throws Exception {
        members = ThreeMembers.started(root);
        // A test makes one member's data differ. The ids must exist before that, so that none is
        // derived from the wrong data.
        awaitIds(members);
        awaitNewestFormat(members, members.awaitLeader());
    }

    private static void awaitIds(ThreeMembers group) throws Exception {
        Await.until(
                "all have the number that their ids begin with",
                () ->
                        group.running().stream()
                                .allMatch(member -> member.gateway().newId().isNodeGenerated()));
    }

    private static void awaitNewestFormat(ThreeMembers group, LiveMember leader) throws Exception {
        Await.until(
                "all can read what SQL writes",
                () -> {
                    for (var member : group.running()) {
                        new FormatGate(member.gateway())
                                .advance(_ -> Feature.NEWEST_FORMAT, true, 15);
                    }
                    return new FormatGate(leader.gateway()).isSupported();
                });
    }

    @AfterEach
    void heal() throws Exception {
        members.settle();
    }

    /// Serves the other members' SQL requests, as a node does.
    private static NodeCluster serve(LiveMember member, GatewayStore store) {
        var cluster = cluster(member);
        UnaryOperator<byte[]> answers =
                request ->
                        MemberRequest.decode(request) instanceof MemberRequest.LogProgress
                                ? cluster.reportProgress(store.replay(), false)
                                : new byte[1];
        member.remoteSessions()
                .open(
                        new RemoteSessionService.Service(
                                new TransactionManager(store, TempDirectory.SYSTEM).lockOwners(),
                                question -> question,
                                () -> {},
                                store.localLog(),
                                store::progress,
                                answers,
                                () -> store.open(Recency.STRICT),
                                _ -> null,
                                store::awaitTerm));
        return cluster;
    }

    /// By the members' ids.
    private static Map<MemberId, GatewayStore> serveAll() throws IOException {
        var replicas = new HashMap<MemberId, GatewayStore>();
        for (var member : members.running()) {
            var store = replica(member, Client.PATIENCE);
            serve(member, store);
            replicas.put(member.id(), store);
        }
        return replicas;
    }

    @AfterAll
    static void stop() throws Exception {
        members.close();
    }

    private static GatewayStore replica(LiveMember member, Duration patience) throws IOException {
        return replica(
                member, new AsyncCommitTracker(member.gateway(), root.resolve("none")), patience);
    }

    private static GatewayStore replica(
            LiveMember member, AsyncCommitTracker asyncCommits, Duration patience) {
        var gateway = member.gateway();
        return new GatewayStore(
                gateway, new FormatGate(gateway), member.leader(), asyncCommits, patience);
    }

    private static long seen(LiveMember member, Recency recency) throws IOException {
        try (var view = replica(member, Client.PATIENCE).open(recency)) {
            return view.position().lsn();
        }
    }

    @Test
    void followersShowWhatTheyMust_inEachMode() throws Exception {
        var leader = members.awaitLeader();
        var modes =
                new Recency[] {
                    Recency.STRICT,
                    new Recency(Recency.Mode.BOUNDED, 0, Recency.WhenStale.WAIT, 0),
                    null,
                };
        for (var mode : modes) {
            clientOf(leader).put(Client.newKey(), "value");
            long written = leader.store().position().lsn();
            var recency =
                    mode == null
                            ? new Recency(Recency.Mode.SESSION, 0, Recency.WhenStale.WAIT, written)
                            : mode;

            for (var follower : members.followersOf(leader)) {
                assertThat(seen(follower, recency)).isGreaterThanOrEqualTo(written);
            }
        }
        var never = new Recency(Recency.Mode.LOCAL, 0, Recency.WhenStale.WAIT, Long.MAX_VALUE);
        assertThatThrownBy(() -> replica(leader, Duration.ofMillis(50)).open(never))
                .isInstanceOf(SqlException.class)
                .hasMessageStartingWith("timed out while waiting for target LSN");
    }

    @Test
    void aMemberThatHoldsSomethingElse_getsTheStateOfTheOthers() throws Exception {
        var leader = members.awaitLeader();
        var wrong = members.followersOf(leader).getFirst();
        var comparisons = new ArrayList<DigestCheck>();
        for (var member : members.running()) {
            comparisons.add(new DigestCheck(member.gateway(), member.log()::replaceState));
        }
        addStraySetting(wrong);

        var seen = new HashSet<Boolean>();
        Await.until(
                "all hold the same again",
                () -> {
                    var asked = Thread.startVirtualThread(() -> ask(comparisons.getFirst()));
                    while (asked.isAlive()) {
                        comparisons.forEach(DigestCheck::runUpkeep);
                        seen.add(wrong.gateway().isDiverged());
                    }
                    return seen.contains(true)
                            && comparisons.getFirst().checkNow(Duration.ZERO).size() == 3
                            && members.running().stream().noneMatch(m -> m.gateway().isDiverged())
                            && wrong.store().openReadView().setting("stray") == null;
                });
    }

    private static void addStraySetting(LiveMember member) {
        var at = member.store().position();
        var stray = new PutSetting(new TxnId(7, 7), at.revision(), "stray", new byte[] {1}, null);
        var commands = List.of(ByteBuffer.wrap(CommandCodec.encode(stray)));
        member.store().apply(at.index() + 1, at.term(), at.micros(), commands, _ -> false);
    }

    /// Waits until a member has applied the commands that it has proposed so far.
    private static void awaitOwnCommands(LiveMember member) {
        var gateway = member.gateway();
        var mark = new PutSetting(gateway.newId(), gateway.since(), "mark", new byte[1], null);
        var done = new CompletableFuture<Object>();
        gateway.write(mark, Deadline.in(Client.PATIENCE), done::complete);
        done.join();
    }

    @Test
    void aMemberWhoseStateIsReplaced_knowsTheMembers_andIsNotJudgedByItsOldState()
            throws Exception {
        var leader = members.awaitLeader();
        var wrong = members.followersOf(leader).getFirst();
        var other = members.followersOf(leader).getLast();
        var alarms = new AtomicInteger();
        var checks = new HashMap<LiveMember, DigestCheck>();
        for (var member : members.running()) {
            checks.put(member, new DigestCheck(member.gateway(), alarms::incrementAndGet));
        }
        Consumer<LiveMember> upkeep =
                member -> {
                    awaitOwnCommands(member);
                    Objects.requireNonNull(checks.get(member)).runUpkeep();
                    awaitOwnCommands(member);
                };
        addStraySetting(wrong);
        List.of(leader, leader, leader).forEach(SqlReplicationTest::awaitOwnCommands);
        var _ = Objects.requireNonNull(checks.get(leader)).checkNow(Duration.ZERO);
        awaitOwnCommands(leader);
        List.of(wrong, other, leader).forEach(upkeep);

        var old = wrong.gateway().store();
        var voters = new HashSet<Integer>();
        Await.until(
                "the state is replaced",
                () -> {
                    voters.add(wrong.log().membership().voters().size());
                    if (!wrong.gateway().store().equals(old)) {
                        return true;
                    }
                    wrong.log().replaceState();
                    return false;
                });
        members.settle();
        upkeep.accept(wrong);

        assertThat(alarms).hasValue(0);
        assertThat(voters).containsExactly(3);
    }

    /// The member also refuses them if its queries were paused before.
    @Test
    void aMemberThatDeviates_refusesQueriesAndConnections_untilItIsWell() throws Exception {
        var wrong = members.followersOf(members.awaitLeader()).getFirst();
        var store = replica(wrong, Client.PATIENCE);
        var transactions = new TransactionManager(store, TempDirectory.SYSTEM);
        var options =
                MemoryServer.over(transactions).cluster(cluster(wrong)).member(wrong.id().name());
        try (var server = options.start();
                var port = PgPort.open("127.0.0.1", 0, server.sessions(), (_, _, _) -> {});
                var session = connect(port);
                var statement = session.createStatement()) {
            var query = "SELECT count(*) FROM pg_class";
            statement.execute("SELECT pg_wal_replay_pause()");

            wrong.gateway().setDiverged(true);
            try {
                assertIsInRecovery(() -> statement.execute(query));
                assertIsInRecovery(() -> connect(port).close());
                for (var mode : Recency.Mode.values()) {
                    var recency = new Recency(mode, 60_000, Recency.WhenStale.WAIT, 0);
                    assertFails(SqlState.CANNOT_CONNECT_NOW, () -> store.open(recency).close());
                }
            } finally {
                wrong.gateway().setDiverged(false);
            }

            assertThat(statement.executeQuery(query).next()).isTrue();
        }
    }

    private static Connection connect(PgPort port) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(port.port()));
    }

    private static void assertIsInRecovery(ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasFieldOrPropertyWithValue("SQLState", "57P03")
                .hasMessageContaining("the database system is in recovery mode");
    }

    /// No other session has seen the lost commits. The old leader reports them even after a
    /// restart.
    @Test
    void s2_whatIsLostWithALeader_isTheEndOfWhatItAcknowledged() throws Exception {
        // On a busy machine the leader may be replaced before it has acknowledged anything.
        var lost = List.<Long>of();
        for (int first = 100; first < 127 && lost.isEmpty(); first += 3) {
            members.settle();
            lost = loseALeader(first);
        }
        assertThat(lost).isNotEmpty();
    }

    /// Returns the transactions that were lost with the leader.
    ///
    /// @param first the first of the three rows that it tries to commit
    private static List<Long> loseALeader(int first) throws Exception {
        var old = members.awaitLeader();
        var others = members.followersOf(old);
        var files = root.resolve("promised" + first);
        var store = replica(old, new AsyncCommitTracker(old.gateway(), files), Client.PATIENCE);
        var session = new SessionAsyncCommits();
        var acknowledged = new ArrayList<Long>();
        // Only a few entries can be in flight at a time, so this put first lets the earlier ones
        // commit.
        clientOf(old).put(Client.newKey(), "value");
        members.isolate(old);
        var committing =
                Thread.startVirtualThread(() -> commitAsync(store, session, first, acknowledged));
        var _ = committing.join(Duration.ofSeconds(1));
        members.electOtherThan(old);
        for (int number = 0; number < 3; number++) {
            assertThat(others.getFirst().store().record(row(first + number))).isNull();
        }
        members.firewall().heal();
        committing.join();
        session.await();

        var lost = session.takeLost();
        int kept = acknowledged.size() - lost.size();
        assertThat(lost).containsExactlyElementsOf(acknowledged.subList(kept, acknowledged.size()));
        for (int number = 0; number < acknowledged.size(); number++) {
            boolean isThere = old.store().record(row(first + number)) != null;
            assertThat(isThere).isEqualTo(number < kept);
        }
        var nextLife = new AsyncCommitTracker(old.gateway(), files);
        Await.until(
                "all can read what was lost",
                () -> {
                    nextLife.runUpkeep();
                    return cluster(others.getFirst()).lostCommits().stream()
                            .map(Cluster.LostCommit::id)
                            .toList()
                            .equals(lost);
                });
        return lost;
    }

    private static byte[] row(int number) {
        return new byte[] {Keyspace.TABLE, 77, (byte) number};
    }

    /// @param acknowledged receives the ids of the commits that returned before a majority had them
    private static void commitAsync(
            GatewayStore store, SessionAsyncCommits session, int first, List<Long> acknowledged) {
        var transactions = new TransactionManager(store, TempDirectory.SYSTEM);
        long term = store.term();
        for (int number = first; number < first + 3 && store.term() == term; number++) {
            var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
            try {
                transaction.beginStatement(false);
                transaction.keyLocks().lock(row(number), RowLockMode.UPDATE, LockWait.BLOCK);
                transaction.readSet().expectAbsent(row(number));
                transaction.put(row(number), new byte[] {1});
                long id = transaction.id();
                transactions.commit(transaction, session, new Author("postgres", "postgres", 1), 0);
                if (session.isInFlight()) {
                    acknowledged.add(id);
                }
            } catch (SqlException e) {
                return; // it led no longer
            }
        }
    }

    private static NodeCluster cluster(LiveMember member) {
        return new NodeCluster(
                member.gateway(),
                new NodeCluster.LocalNode(
                        null, List::of, Map.of(), () -> "", _ -> List.of(), _ -> Set.of()),
                (other, request) ->
                        other.id().equals(member.id())
                                ? member.remoteSessions().answerLocally(request.encode())
                                : member.leader().sessions(other, request.encode(), 1_000),
                new EventLog(member.gateway(), () -> -1, () -> LeadershipOffer.NONE),
                new DigestCheck(member.gateway(), () -> {}),
                new LogStatistics(member.log()::gauges, Path.of(""), new CommitTimes()));
    }

    private static void ask(DigestCheck digestCheck) {
        try {
            var _ = digestCheck.checkNow(Duration.ofSeconds(1));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aFollowerIsPromoted_andAllSeeIt() throws Exception {
        var old = members.awaitLeader();
        var heir = members.followersOf(old).getFirst();
        var eventLog = new EventLog(heir.gateway(), () -> -1, () -> LeadershipOffer.NONE);
        var cluster = cluster(heir);

        assertThat(cluster.switchOver(cluster.self(), Client.PATIENCE)).isEqualTo(cluster.self());

        Await.until("SQL knows that it leads", () -> replica(heir, Client.PATIENCE).term() != 0);
        Await.until(
                "the others have what it has",
                () ->
                        cluster.nodes().stream()
                                .allMatch(node ->
                                        node.lsn() != null
                                                && node.lsn() == cluster.position().lsn()));
        assertThat(cluster.nodes()).filteredOn(node -> node.isLeader()).hasSize(1);

        eventLog.sample();
        Await.until(
                "everybody can read who leads since when",
                () ->
                        members.followersOf(heir).stream()
                                .allMatch(other ->
                                        new EventLog(
                                                        other.gateway(),
                                                        () -> -1,
                                                        () -> LeadershipOffer.NONE)
                                                .all().stream()
                                                        .anyMatch(event ->
                                                                event.member()
                                                                        .equals(cluster.self()))));
        Await.until(
                "the setting is known",
                () -> {
                    eventLog.recordChanges(Map.of("work_mem", "64MB"));
                    return eventLog.all().stream()
                            .anyMatch(event -> event.detail().equals("work_mem = 64MB"));
                });
    }

    private static void assertFails(SqlState state, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SqlException.class, e -> assertThat(e.state()).isEqualTo(state));
    }

    @Test
    void whatCannotBeDoneToMembers_isRefusedAtOnce_andChangesNothing() throws Exception {
        var all = members.running();
        var cluster = cluster(all.get(0));
        var other = all.get(1).id().name();

        assertFails(
                SqlState.UNDEFINED_OBJECT, () -> cluster.beginSwitchOver("typo", Client.PATIENCE));
        assertFails(SqlState.INVALID_PARAMETER_VALUE, () -> cluster.replace(other, "garbage"));
        assertFails(
                SqlState.DUPLICATE_OBJECT,
                () -> cluster.replace(other, all.get(2).member().raftAddress()));
        assertFails(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                () -> cluster.replace(cluster.self(), null));

        assertThat(all.get(0).gateway().membership().voters()).hasSize(3);
    }

    /// Returns whether a commit's wait for standbys ends within this many checks.
    private static boolean isCopied(
            GatewayStore store, String names, boolean isApplied, int looks) {
        var named = StandbyNames.parse(names);
        var left = new AtomicInteger(looks);
        return store.awaitStandbys(
                new SyncStandbyRule(named.isAny(), named.count(), named::priority, isApplied),
                () -> left.decrementAndGet() > 0);
    }

    @Test
    void s5_commitsWaitForThoseThatAreNamed_andGoOnToTheNextThatAnswers() throws Exception {
        var replicas = serveAll();
        var leader = members.awaitLeader();
        var away = members.followersOf(leader).get(0);
        var near = members.followersOf(leader).get(1);
        var own = requireNonNull(replicas.get(leader.id()));
        var both = " (%s, %s)".formatted(away.id().name(), near.id().name());
        members.isolate(away);
        clientOf(leader).put(Client.newKey(), "value");

        assertThat(isCopied(own, "", true, LOOKS)).isTrue();
        assertThat(isCopied(own, "ANY 1" + both, true, LOOKS)).isTrue();
        assertThat(isCopied(own, "FIRST 1" + both, false, LOOKS)).isTrue();
        assertThat(isCopied(own, "ANY 2" + both, false, 3)).isFalse();
        assertThat(isCopied(own, away.id().name(), false, 3)).isFalse();

        members.settle();
        var next = requireNonNull(replicas.get(members.awaitLeader().id()));
        assertThat(isCopied(next, "FIRST 2 (*)", true, LOOKS)).isTrue();
    }

    @Test
    void aFollowerWhoseQueriesArePaused_hasFlushed_whatItDoesNotShow() throws Exception {
        var replicas = serveAll();
        var leader = members.awaitLeader();
        var follower = members.followersOf(leader).getFirst();
        var name = follower.id().name();
        var own = requireNonNull(replicas.get(leader.id()));
        var replay = requireNonNull(replicas.get(follower.id())).replay();
        var cluster = serve(leader, own);
        replay.pause();
        try {
            clientOf(leader).put(Client.newKey(), "value");
            long written = own.lsn();

            assertThat(isCopied(own, name, false, LOOKS)).isTrue();
            assertThat(isCopied(own, name, true, 3)).isFalse();
            Await.until(
                    "the leader tells both",
                    () ->
                            cluster.nodes().stream()
                                    .anyMatch(node ->
                                            node.name().equals(name)
                                                    && node.intake() != null
                                                    && node.intake().flushedLsn() >= written
                                                    && node.lsn() != null
                                                    && node.lsn() < written));
        } finally {
            replay.resume();
        }
        assertThat(isCopied(own, name, true, LOOKS)).isTrue();
    }

    @Test
    void aFollowerThatIsTooOld_failsOrReadsWhatTheLeaderHas_asItIsTold() throws Exception {
        serveAll();
        var leader = members.awaitLeader();
        var follower = members.followersOf(leader).getFirst();
        clientOf(leader).put(Client.newKey(), "value");
        long written = leader.store().position().lsn();
        // No proof of freshness is 0 ms old.
        var error = new Recency(Recency.Mode.BOUNDED, 0, Recency.WhenStale.ERROR, 0);
        var elsewhere = new Recency(Recency.Mode.BOUNDED, 0, Recency.WhenStale.LEADER, 0);

        assertFails(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, () -> seen(follower, error));
        try (var view = replica(follower, Client.PATIENCE).open(elsewhere)) {
            assertThat(view.position().lsn()).isGreaterThanOrEqualTo(written);
            assertThatThrownBy(view::history).hasMessage("not a state of this node");
        }
    }

    @Test
    void aLeaderThatIsCutOff_knowsNoOutcome_andRefusesStrictReadsAndWrites() throws Exception {
        try (var group =
                ThreeMembers.started(
                        root.resolve("cut off"),
                        LiveMember.Fittings.USUAL,
                        LocalGroup.Options::shortTimeout)) {
            awaitIds(group);
            Await.until("a commit is in the log of a leader that is cut off", () -> cutOff(group));
        }
    }

    /// Returns false if a busy machine made the leader step down before the commit was in its log.
    private static boolean cutOff(ThreeMembers group) throws Exception {
        group.settle();
        var old = group.awaitLeader();
        var store = replica(old, Duration.ofHours(1));
        var impatient = replica(old, Duration.ofSeconds(5));
        awaitNewestFormat(group, old);
        var id = new TxnId(0, store.newId());
        var later = new TxnId(0, store.newId());
        group.isolate(old);
        if (!old.log().status().isLeader()) {
            return false;
        }

        var failure =
                catchThrowableOfType(SqlException.class, () -> store.commitForClient(put(id, 200)));

        assertFails(SqlState.CANNOT_CONNECT_NOW, () -> impatient.open(Recency.STRICT));
        if (!old.log().isCutOff()) {
            // The member had heard of a newer term, and now waits for a leader like any follower.
            return false;
        }
        // Their timeout is an hour.
        assertFails(SqlState.CANNOT_CONNECT_NOW, () -> store.open(Recency.STRICT));
        assertFails(SqlState.CANNOT_CONNECT_NOW, () -> store.commit(put(later, 0)));
        store.open().close();
        if (failure.state() == SqlState.CANNOT_CONNECT_NOW) {
            return false;
        }
        assertThat(failure.state()).isEqualTo(SqlState.TRANSACTION_RESOLUTION_UNKNOWN);
        assertThat(failure.fields().detail()).contains(" " + id.low() + " ");
        return true;
    }

    private static ReplicatedStore.Effects put(TxnId id, long timeoutMillis) {
        List<Write> writes = List.of(new Write.Put(Key.wrap(row(10)), new byte[] {1}));
        return new ReplicatedStore.Effects(
                id, 0, 0, writes, List.of(), List.of(), null, timeoutMillis, null);
    }
}
