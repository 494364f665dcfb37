package dev.mainstay.server.node.sites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.FaultyS3Server;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.BackupFile;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.NodeRunner;
import dev.mainstay.support.Await;
import io.grpc.StatusRuntimeException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A primary and its standby cluster, as whole nodes in this process.
@Tag("sites")
class SecondSiteTest implements RecoveryProgress {

    private static final String UNREACHABLE = "the call failed";

    private static final String VALUES = "SELECT string_agg(v, ',' ORDER BY id) FROM t";
    private static final String HEALTH = "SELECT status FROM ha.health";

    @TempDir Path folder;
    private final Map<InProcessNode, NodeRunner> running = new LinkedHashMap<>();

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {}

    private List<InProcessNode> configure(String prefix, int count) throws Exception {
        var nodes = new ArrayList<InProcessNode>();
        for (int i = 0; i < count; i++) {
            nodes.add(InProcessNode.configure(folder, prefix + i));
        }
        return nodes;
    }

    private List<InProcessNode> primary(int count) throws Exception {
        return primary(configure("a", count));
    }

    private List<InProcessNode> primary(List<InProcessNode> nodes) throws Exception {
        for (var node : nodes) {
            new Bootstrap(node.id(), 1, nodes.stream().map(InProcessNode::member).toList())
                    .write(node.config().directory());
            start(node);
        }
        nodes.getFirst().awaitSql("SELECT min(cluster_format) >= 3 FROM ha.upgrade_status", "t");
        nodes.getFirst()
                .sql(
                        "CREATE TABLE t (id serial PRIMARY KEY, v text); INSERT INTO t (v) VALUES"
                                + " ('1')");
        return nodes;
    }

    private List<InProcessNode> standby(InProcessNode primary, int count) throws Exception {
        return standby(primary, configure("b", count));
    }

    private List<InProcessNode> standby(InProcessNode primary, List<InProcessNode> nodes)
            throws Exception {
        var site = new Membership(nodes.stream().map(InProcessNode::member).toList(), List.of());
        for (var node : nodes) {
            new Bootstrap(node.id(), 1, List.of()).write(node.config().directory());
            FollowFile.write(
                    node.config().directory(), Following.standby(List.of(primary.address()), site));
            start(node);
        }
        for (var node : nodes) {
            node.awaitSql(VALUES, "1");
            awaitStatus(primary, "standbys", standbys -> standbys.contains(node.address()));
        }
        return nodes;
    }

    private void start(InProcessNode node) throws Exception {
        running.put(node, node.run());
    }

    private void stop(InProcessNode node) {
        Objects.requireNonNull(running.remove(node)).close();
    }

    @AfterEach
    void stopAll() {
        List.copyOf(running.keySet()).reversed().forEach(this::stop);
    }

    private static String awaitStatus(
            InProcessNode node, String field, Predicate<String> isReached) {
        return Await.value(
                        node.config().name() + " has the right " + field,
                        () -> {
                            try {
                                return node.sites("Status", Map.of());
                            } catch (StatusRuntimeException e) {
                                return Map.of(UNREACHABLE, e.toString());
                            }
                        },
                        status ->
                                !status.containsKey(UNREACHABLE)
                                        && isReached.test(status.getOrDefault(field, "")))
                .getOrDefault(field, "");
    }

    private static void awaitRole(List<InProcessNode> nodes, String role) throws Exception {
        for (var node : nodes) {
            var _ = awaitStatus(node, "role", role::equals);
            var _ = awaitStatus(node, "is_live", "true"::equals);
        }
    }

    private static void insert(InProcessNode node, String value) throws SQLException {
        node.sql("INSERT INTO t (v) VALUES ('" + value + "')");
    }

    private static void assertRefusesWrites(InProcessNode node) {
        assertThatThrownBy(() -> insert(node, "refused"))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25006"));
    }

    private static Map<String, String> peerCall(
            InProcessNode node, String method, Map<String, String> arguments) throws Exception {
        var request = new HashMap<>(arguments);
        request.put("cluster", "1");
        return node.call(channel ->
                new TextCalls("mainstay.peer.Sites")
                        .call(channel, method, request, Duration.ofMinutes(1)));
    }

    /// Sets the fence with which a switchover to `standby` begins.
    private static void fence(InProcessNode leader, InProcessNode standby) throws Exception {
        var _ =
                peerCall(
                        leader,
                        "Fence",
                        Map.of("id", "7", "target", standby.address(), "site", standby.address()));
    }

    @Test
    void aSwitch_losesNothing_andNeedsNoCopy_inEitherDirection() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        assertRefusesWrites(b);
        assertThat(List.of(b.health("/standby-leader"), b.health("/primary")))
                .containsExactly(200, 503);
        assertThatThrownBy(() -> b.sites("Promote", Map.of()))
                .hasMessageContaining("the primary is alive");
        var _ = peerCall(b, "Pause", Map.of("millis", "60000"));
        var _ = awaitStatus(b, "is_live", "false"::equals);
        assertThatThrownBy(() -> b.sites("Promote", Map.of()))
                .hasMessageContaining("the primary is alive");
        var _ = peerCall(b, "Pause", Map.of("millis", "0"));
        insert(a, "2");
        b.awaitSql(VALUES, "1,2");

        // The first attempt ended after the fence, and the primary has had an election since.
        fence(a, b);
        assertRefusesWrites(a);
        var _ = peerCall(b, "Pause", Map.of("millis", "60000"));
        stop(a);
        start(a);
        a.awaitSql(HEALTH, "fenced");
        assertRefusesWrites(a);
        long term = a.probe().state().term();
        assertThat(b.sites("Promote", Map.of("force", "true")))
                .containsEntry("is_lossless", "false");
        awaitRole(List.of(b), "primary");
        awaitRole(List.of(a), "standby");
        insert(b, "3");
        a.awaitSql(VALUES, "1,2,3");
        assertThat(b.probe().state().term()).isGreaterThanOrEqualTo(term);

        assertThat(a.sites("Switchover", Map.of())).containsEntry("is_lossless", "true");
        awaitRole(List.of(a), "primary");
        awaitRole(List.of(b), "standby");
        insert(a, "4");
        b.awaitSql(VALUES, "1,2,3,4");
        assertThat(
                        List.of(
                                awaitStatus(a, "diverged", _ -> true),
                                awaitStatus(b, "diverged", _ -> true)))
                .containsOnly("");
    }

    @Test
    @Tag("long")
    void aFence_isLifted_ifNothingWasPromoted() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        fence(a, b);
        assertThat(a.health("/primary")).isEqualTo(503);
        stop(b);
        assertThatThrownBy(() -> a.sites("Resume", Map.of()))
                .hasMessageContaining("may have been promoted");
        start(b);
        awaitRole(List.of(b), "standby");
        var _ = a.sites("Resume", Map.of());
        insert(a, "2");
        b.awaitSql(VALUES, "1,2");

        // A standby that lags would repeat its switchover with the fence that it has.
        var repeated =
                Map.of(
                        "id",
                        "7",
                        "target",
                        b.address(),
                        "site",
                        b.address(),
                        "is_repeated",
                        "true");
        assertThatThrownBy(() -> peerCall(a, "Fence", repeated)).hasMessageContaining("lifted");
        insert(a, "3");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aSwitch_completesTheArchive_andKeepsSlots_andALossyPromotionStopsThem() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var url = "file://" + folder.resolve("archive");
        a.sql("ALTER SYSTEM SET archive_timeout = 3600");
        a.sql("ALTER SYSTEM SET ha.archive = '" + url + "'");
        a.awaitSql("SELECT count(*) FROM ha.recovery_window", "1");
        var timeline = a.sql("SELECT timeline FROM ha.recovery_window");
        a.sql("SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
        insert(a, "2");
        long lsn = a.probe().position().lsn();
        var _ = b.sites("Switchover", Map.of());
        awaitRole(List.of(b), "primary");
        awaitRole(List.of(a), "standby");
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT)) {
            assertThat(new ArchiveFolder(files, timeline).list().windows().getLast().newest().lsn())
                    .isGreaterThan(lsn);
        }
        var read = "SELECT count(*) FROM pg_logical_slot_get_changes('s', NULL, NULL)";
        assertThat(b.sql(read)).isEqualTo("3");

        stop(b);
        var _ = a.sites("Promote", Map.of("force", "true"));
        awaitRole(List.of(a), "primary");
        assertThatThrownBy(() -> a.sql(read)).hasMessageContaining("commits that were lost");
    }

    @Test
    @Tag("long")
    void ofTwoPromotedStandbys_onlyTheLaterTakesWrites() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var c = standby(a, configure("c", 1)).getFirst();
        insert(a, "2");
        b.awaitSql(VALUES, "1,2");
        c.awaitSql(VALUES, "1,2");
        stop(a);
        var _ = b.sites("Promote", Map.of("force", "true"));
        awaitRole(List.of(b), "primary");
        var _ = awaitStatus(c, "is_live", "false"::equals);
        assertThatThrownBy(() -> c.sites("Promote", Map.of()))
                .hasMessageContaining("another standby has been promoted");

        var _ = c.sites("Promote", Map.of("force", "true"));
        awaitRole(List.of(c), "primary");
        b.awaitSql(HEALTH, "fenced");
        assertThat(c.probe().epoch()).as("above the rival's claim").isEqualTo(3);
        insert(c, "3");
        var _ = b.sites("Follow", Map.of("sources", c.address()));
        b.awaitSql(VALUES, "1,2,3");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void anOldPrimary_thatReturns_takesNoWrite_andKeepsItsDivergedData() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        stop(b);
        insert(a, "lost");
        stop(a);
        start(b);
        b.awaitSql(VALUES, "1");
        assertThat(b.sites("Promote", Map.of())).containsEntry("is_lossless", "false");
        awaitRole(List.of(b), "primary");
        insert(b, "2");

        start(a);
        assertRefusesWrites(a);
        Await.value("the node is fenced", () -> a.probe().fence(), fence -> fence != 0);
        stop(b);
        stop(a);
        start(a);
        a.awaitSql(HEALTH, "fenced");
        assertRefusesWrites(a);
        a.awaitSql(VALUES, "1,lost");

        start(b);
        assertThatThrownBy(() -> a.sites("Resume", Map.of("force", "true")))
                .hasMessageContaining("takes over");
        var _ = a.sites("Follow", Map.of("sources", b.address()));
        awaitRole(List.of(a), "standby");
        a.awaitSql(VALUES, "1,2");
        assertThat(BackupFile.check(Path.of(awaitStatus(a, "diverged", _ -> true))).revision())
                .isPositive();
    }

    @Test
    @Tag("long")
    void aPromotion_needsAMajority_andANodeThatWasAheadJoinsLater() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 3);
        a.awaitSql(
                "SELECT string_agg(application_name, ',') FROM pg_stat_replication", "standby/b0");
        stop(b.get(2));
        insert(a, "2");
        b.get(1).awaitSql(VALUES, "1,2");
        stop(b.get(1));
        insert(a, "lost");
        b.get(0).awaitSql(VALUES, "1,2,lost");
        stop(a);
        assertThatThrownBy(() -> b.get(0).sites("Promote", Map.of()))
                .hasMessageContaining("no majority");

        stop(b.get(0));
        start(b.get(1));
        start(b.get(2));
        var _ = b.get(2).sites("Promote", Map.of());
        awaitRole(b.subList(1, 3), "primary");
        insert(b.get(2), "3");
        start(b.get(0));
        awaitRole(b, "primary");
        b.get(0).awaitSql(VALUES, "1,2,3");
        b.get(0).awaitSql("SELECT count(*) FROM ha.verify_replicas() WHERE is_identical", "3");
    }

    @Test
    @Tag("long")
    void aPromotion_thatReachedOneNodeOnly_losesToASecond() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 3);
        stop(a);
        stop(b.get(1));
        stop(b.get(2));
        var founders =
                MembershipText.format(Objects.requireNonNull(b.get(0).probe().following()).site());
        var _ = peerCall(b.get(0), "Promote", Map.of("founders", founders, "term", "5"));
        var _ = awaitStatus(b.get(0), "role", "primary"::equals);
        stop(b.get(0));

        start(b.get(1));
        start(b.get(2));
        var _ = b.get(1).sites("Promote", Map.of());
        awaitRole(b.subList(1, 3), "primary");
        insert(b.get(1), "2");
        start(b.get(0));
        b.get(0).awaitSql(VALUES, "1,2");
        b.get(0).awaitSql("SELECT count(*) FROM ha.verify_replicas() WHERE is_identical", "3");
    }

    @Test
    @Tag("long")
    void aMember_thatMissedTheSwitch_becomesAStandbyToo() throws Exception {
        var a = primary(3);
        var b = standby(a.getFirst(), 1).getFirst();
        stop(a.get(2));
        a.getFirst().awaitSql("SELECT count(*) FROM ha.members WHERE role = 'leader'", "1");
        insert(a.getFirst(), "2");
        b.awaitSql(VALUES, "1,2");
        var _ = b.sites("Switchover", Map.of());
        awaitRole(List.of(b), "primary");
        awaitRole(a.subList(0, 2), "standby");
        insert(b, "3");
        start(a.get(2));
        awaitRole(a, "standby");
        a.get(2).awaitSql(VALUES, "1,2,3");
    }

    @Test
    void aStandby_callsTheArchive_beforeAPromotionNeedsIt() throws Exception {
        var bucket = folder.resolve("bucket");
        try (var ofPrimary = new FaultyS3Server(bucket, 1);
                var ofStandby = new FaultyS3Server(bucket, 1)) {
            var a = primary(List.of(configure("a0", ofPrimary))).getFirst();
            a.sql("ALTER SYSTEM SET ha.archive = '" + FaultyS3Server.URL + "'");
            ofStandby.setFaultRate(1);

            var b = standby(a, List.of(configure("b0", ofStandby))).getFirst();

            Await.until("the standby calls the archive", () -> ofStandby.faults() > 0);
            insert(a, "2");
            b.awaitSql(VALUES, "1,2");
            stop(b);
            stop(a);
        }
    }

    private InProcessNode configure(String name, FaultyS3Server s3) throws Exception {
        Files.writeString(
                folder.resolve("credentials"),
                "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n");
        return InProcessNode.configure(
                folder,
                name,
                "archive.s3.endpoint = \"%s\"".formatted(s3.endpoint()),
                "archive.s3.credentials_file = credentials");
    }

    /// Makes a primary archive, and returns the archive's URL.
    private String archive(InProcessNode primary) throws Exception {
        var url = "file://" + folder.resolve("archive");
        primary.sql("ALTER SYSTEM SET archive_timeout = 1");
        primary.sql("ALTER SYSTEM SET ha.archive = '" + url + "'");
        primary.awaitSql("SELECT count(newest) FROM ha.recovery_window", "1");
        return url;
    }

    private InProcessNode standbyOfArchive(String url) throws Exception {
        return standbyOfArchive(url, InProcessNode.configure(folder, "c0"));
    }

    private InProcessNode standbyOfArchive(String url, InProcessNode node) throws Exception {
        var source = ArchiveSource.parse(url).resolve(node.config().archive()).source();
        new Bootstrap(node.id(), 1, List.of()).write(node.config().directory());
        FollowFile.write(
                node.config().directory(),
                Following.standby(
                        List.of(source), new Membership(List.of(node.member()), List.of())));
        start(node);
        node.awaitSql(VALUES, "1");
        return node;
    }

    private static void awaitArchived(InProcessNode primary) throws SQLException {
        var lsn = primary.sql("SELECT pg_switch_wal()");
        primary.awaitSql("SELECT newest_lsn >= '" + lsn + "' FROM ha.recovery_window", "t");
    }

    @Test
    @Tag("long")
    void aStandby_thatFollowsOnlyTheArchive_isPromotedOnlyWithAllOfIt_andWithoutItsPrimary()
            throws Exception {
        var a = primary(1).getFirst();
        var url = archive(a);
        var c = standbyOfArchive(url);
        assertRefusesWrites(c);
        assertThatThrownBy(() -> c.sites("Promote", Map.of()))
                .hasMessageContaining("the primary is alive: it answers");

        stop(c);
        insert(a, "2");
        awaitArchived(a);
        var timeline = a.sql("SELECT timeline FROM ha.recovery_window");
        stop(a);
        Path last;
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT)) {
            var segment = new ArchiveFolder(files, timeline).segmentsAfter(-1).getLast();
            last = folder.resolve("archive").resolve(timeline).resolve(segment.name());
        }
        var whole = Files.readAllBytes(last);
        Files.write(last, new byte[1]);
        start(c);
        assertThatThrownBy(() -> c.sites("Promote", Map.of()))
                .hasMessageContainingAll("may lack commits of the primary", "is damaged");

        Files.write(last, whole);
        try (var _ =
                new ServerSocket(
                        a.config().listen().grpcPort(), 50, InetAddress.getLoopbackAddress())) {
            assertSilentPrimaryIsNoticed(c, url, timeline);
        }
        // A firewall may refuse the connection instead.
        assertSilentPrimaryIsNoticed(c, url, timeline);
        assertThat(c.sites("Promote", Map.of())).containsEntry("unread", "");
        awaitRole(List.of(c), "primary");
        insert(c, "3");
        c.awaitSql(VALUES, "1,2,3");
    }

    @Test
    @Tag("long")
    void aStandby_whoseArchiveGetsNothing_saysSo_untilThePrimaryWritesAgain() throws Exception {
        var a = primary(1).getFirst();
        var url = archive(a);
        var c = standbyOfArchive(url);
        c.awaitSql(HEALTH, "standby");

        stop(a);
        var _ = awaitStatus(c, "archive_warning", text -> text.contains("has received nothing"));
        c.awaitSql(HEALTH, "critical");
        start(a);
        c.awaitSql(HEALTH, "standby");

        a.sql("ALTER SYSTEM SET ha.archive = '" + url + "-moved'");
        var _ = awaitStatus(c, "archive_warning", text -> text.contains("ha.archive was changed"));
        c.awaitSql(HEALTH, "critical");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aPromotion_fencesThroughTheArchive_unlessItIsATrial_andTheHighestEpochWrites()
            throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var url = archive(a);
        var c = standbyOfArchive(url);
        var trial =
                standbyOfArchive(
                        url, InProcessNode.configure(folder, "t0", "archive.trial = true"));
        var force = Map.of("force", "true");
        var _ = trial.sites("Promote", force);
        awaitRole(List.of(trial), "primary");
        awaitArchived(trial);
        assertThat(folder.resolve("archive/epochs")).doesNotExist();

        assertThat(c.sites("Promote", force)).containsEntry("unclaimed", "");
        var reason = "a promotion at " + c.address() + " has claimed epoch 2";
        a.awaitSql("SELECT status FROM ha.health WHERE detail ~ '" + reason + "'", "fenced");
        assertRefusesWrites(a);
        Await.value("the standby has the fence", () -> b.probe().fence(), fence -> fence != 0);
        assertThatThrownBy(() -> b.sites("Promote", Map.of()))
                .hasMessageContainingAll(reason, "stays a standby");
        assertThatThrownBy(() -> a.sites("Resume", Map.of())).hasMessageContaining(reason);

        awaitRole(List.of(c), "primary");
        insert(c, "lost");
        stop(c);
        var _ = a.sites("Resume", force);
        var _ = awaitStatus(a, "epoch", "3"::equals);
        start(c);
        assertRefusesWrites(c);
        insert(a, "2");
        insert(trial, "2");
        var _ = c.sites("Follow", Map.of("sources", a.address()));
        c.awaitSql(VALUES, "1,2");
        var _ = b.sites("Switchover", Map.of());
        awaitRole(List.of(b), "primary");
        var _ = awaitStatus(b, "epoch", "4"::equals);
        insert(b, "3");
        a.awaitSql(VALUES, "1,2,3");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aRivalInTheFirstArchive_fences_untilAResumptionIsClaimed() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        stop(a);
        var force = Map.of("force", "true");
        var _ = b.sites("Promote", force);
        awaitRole(List.of(b), "primary");
        var url = "file://" + folder.resolve("archive");
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT)) {
            var _ = ArchiveFolder.create(files, 1, false, 0);
            var rival = new EpochClaim(2, Epoch.Cause.PROMOTION, 10, 0, 1, "rival");
            var _ = new EpochClaims(files, 1, Epochs.NONE).create(rival);
        }
        b.sql("ALTER SYSTEM SET ha.archive = '" + url + "'");
        Await.value("the fence is stored", () -> b.probe().fence(), fence -> fence != 0);

        var obstacle = makeClaimsReadOnly();
        assertThatThrownBy(() -> b.sites("Resume", force)).hasMessageContaining("stays fenced");
        assertRefusesWrites(b);

        Files.delete(obstacle);
        var _ = b.sites("Resume", force);
        var _ = awaitStatus(b, "epoch", "3"::equals);
        insert(b, "2");
    }

    /// Returns a file whose removal makes the claims writable again.
    private Path makeClaimsReadOnly() throws Exception {
        var unfinished = folder.resolve("archive/epochs/tmp");
        Files.delete(unfinished);
        return Files.createFile(unfinished);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void ofRivalsInOneEpoch_theHolderOfTheClaimWrites_whateverTheirRanks() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var c = standby(a, configure("c", 1)).getFirst();
        var _ = archive(a);
        insert(a, "2");
        b.awaitSql(VALUES, "1,2");
        c.awaitSql(VALUES, "1,2");
        stop(a);
        stop(c);
        var _ = b.sites("Promote", Map.of("force", "true"));
        awaitRole(List.of(b), "primary");
        stop(b);

        Files.move(folder.resolve("archive"), folder.resolve("unmounted"));
        Files.createFile(folder.resolve("archive"));
        start(c);
        var founders = MembershipText.format(Objects.requireNonNull(c.probe().following()).site());
        var _ = peerCall(c, "Promote", Map.of("founders", founders, "term", "50"));
        awaitRole(List.of(c), "primary");
        start(b);
        assertThat(b.sites("Status", Map.of())).containsEntry("role", "primary");
        c.awaitSql(HEALTH, "fenced");
        awaitRole(List.of(b), "primary");
        insert(b, "3");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aForcedPromotion_goesAboveTheClaimsOfAReadOnlyArchive() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var url = archive(a);
        insert(a, "2");
        b.awaitSql(VALUES, "1,2");
        stop(a);
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT)) {
            var rival = new EpochClaim(2, Epoch.Cause.PROMOTION, 10, 0, 2, "replacement");
            var _ = new EpochClaims(files, 1, Epochs.NONE).create(rival);
        }
        var obstacle = makeClaimsReadOnly();
        var _ = awaitStatus(b, "is_live", "false"::equals);
        assertThatThrownBy(() -> b.sites("Promote", Map.of()))
                .hasMessageContaining("empty this cluster's data directories");
        assertThat(b.sites("Promote", Map.of("force", "true")).get("unclaimed")).isNotEmpty();
        assertThat(awaitStatus(b, "role", role -> !role.equals("standby"))).isEqualTo("primary");
        awaitRole(List.of(b), "primary");
        insert(b, "3");
        Files.delete(obstacle);
        Await.until("the claim is made later", () -> b.probe().holdsClaim());
    }

    /// Plays a stopped primary whose port does not answer, and which still renews its idle mark.
    private static void assertSilentPrimaryIsNoticed(InProcessNode standby, String url, String name)
            throws Exception {
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT)) {
            var timeline = new ArchiveFolder(files, name);
            long index = timeline.list().lastIndex();
            var promotion = new FutureTask<>(() -> standby.sites("Promote", Map.of()));
            Thread.startVirtualThread(promotion);
            while (!promotion.isDone()) {
                timeline.touch(new IdleMark(index, System.currentTimeMillis() * 1_000).name());
                Thread.sleep(200);
            }
            assertThatThrownBy(promotion::get)
                    .hasMessageContaining("has just written to the archive");
        }
    }

    @Test
    @Tag("long")
    void theArchive_goesOnThroughASwitchAndALossyPromotion_andOldTimelinesArePruned()
            throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var url = archive(a);
        var c = standbyOfArchive(url);
        var window = "SELECT count(*) || ' from ' || min(oldest_lsn) FROM ha.recovery_window";
        var whole = a.sql(window);
        insert(a, "2");
        var _ = b.sites("Switchover", Map.of());
        awaitRole(List.of(b), "primary");
        awaitRole(List.of(a), "standby");
        insert(b, "3");
        a.awaitSql(VALUES, "1,2,3");
        c.awaitSql(VALUES, "1,2,3");
        b.awaitSql(window, whole);
        assertThat(awaitStatus(c, "diverged", _ -> true)).isEmpty();

        stop(a);
        insert(b, "lost");
        c.awaitSql(VALUES, "1,2,3,lost");
        stop(b);
        start(a);
        var _ = a.sites("Promote", Map.of());
        awaitRole(List.of(a), "primary");
        insert(a, "4");
        c.awaitSql(VALUES, "1,2,3,4");
        assertThat(awaitStatus(c, "diverged", _ -> true)).isNotEmpty();
        a.awaitSql(window, whole);

        // The old primary archives its rest when it returns, and records that it is fenced.
        start(b);
        b.awaitSql(HEALTH, "fenced");
        stop(b);
        var newest = a.sql("SELECT timeline FROM ha.recovery_window");
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT)) {
            var tree = TimelineTree.read(files);
            assertThat(tree.written()).hasSize(3);
            assertThat(tree.newest(tree.written()).name()).isEqualTo(newest);
            ArchiveVerification.runAll(files, null, folder.resolve("scratch"), this);

            a.sql("ALTER SYSTEM SET ha.archive_retention = 1");
            Await.until(
                    "only one timeline is left",
                    () -> files.folders().equals(List.of(newest, "epochs")));
        }
        stop(c);
        start(c);
        insert(a, "5");
        c.awaitSql(VALUES, "1,2,3,4,5");
    }

    @Test
    void ourDriver_movesNoSessionToTheOtherSite_beforeOrAfterItsPromotion() throws Exception {
        var a = primary(1).getFirst();
        var b = standby(a, 1).getFirst();
        var url =
                "jdbc:mainstay://%s,%s/postgres?user=postgres&failoverTimeout=5"
                        .formatted(a.member().sqlAddress(), b.member().sqlAddress());
        try (var early = DriverManager.getConnection(url);
                var late = DriverManager.getConnection(url)) {
            var _ = peerCall(b, "Pause", Map.of("millis", "60000"));
            stop(a);

            assertThatThrownBy(() -> early.createStatement().execute(VALUES))
                    .isInstanceOf(SQLException.class);
            var _ = b.sites("Promote", Map.of("force", "true"));
            awaitRole(List.of(b), "primary");
            assertThatThrownBy(() -> late.createStatement().execute(VALUES))
                    .hasMessageContaining("belongs to another cluster");
        }
        try (var next = DriverManager.getConnection(url)) {
            assertThat(next.createStatement().executeUpdate("INSERT INTO t (v) VALUES ('2')"))
                    .isOne();
        }
    }
}
