package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.FakeNode.Fate;
import dev.mainstay.support.Await;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadsTest {

    private final FakeCluster cluster = new FakeCluster();
    private final Database database = cluster.connect();

    @AfterEach
    void close() {
        database.close();
        cluster.close();
    }

    private dev.mainstay.client.proto.ReadRequest lastRead() {
        return cluster.node(FakeCluster.A).lastRead();
    }

    @Test
    void aClosedDatabase_saysSo() {
        database.close();

        assertThatThrownBy(() -> database.get("a"))
                .isInstanceOf(ClosedException.class)
                .hasMessage("the database is closed");
    }

    @Test
    void reads_areStrict_unlessTheySayOtherwise() throws InterruptedException {
        var unused = database.get("k");
        assertThat(lastRead().getMode()).isEqualTo(dev.mainstay.client.proto.ReadMode.STRICT);

        var unused2 = database.get("k", ReadMode.bounded(Duration.ofMillis(40)));
        assertThat(lastRead().getMode()).isEqualTo(dev.mainstay.client.proto.ReadMode.BOUNDED);
        assertThat(lastRead().getMaxStalenessMillis()).isEqualTo(40);

        var unused3 = database.get("k", ReadMode.local());
        assertThat(lastRead().getMode()).isEqualTo(dev.mainstay.client.proto.ReadMode.LOCAL);
    }

    @Test
    void localRead_worksWithoutALeader() throws InterruptedException {
        var unused4 = database.put("k", "v");
        cluster.leader("");
        cluster.eachNode(n -> n.always(Fate.NO_LEADER));

        assertThat(database.get("k", ReadMode.local()).value()).contains(Bytes.of("v"));
        Deadlines.expire(database, NoLeaderException.class, hurried -> hurried.get("k"));
    }

    @Test
    void reads_returnToThePreferredNode_onceItWorksAgain() throws InterruptedException {
        cluster.node(FakeCluster.A).stop();
        assertThat(database.get("k").node()).isNotEqualTo(FakeCluster.A);
        cluster.node(FakeCluster.A).start();

        // Makes the client look for the leader now, and not some seconds later.
        Await.until(
                "reads return",
                () -> {
                    cluster.node(FakeCluster.B).plan(Fate.NO_LEADER);
                    cluster.node(FakeCluster.C).plan(Fate.NO_LEADER);
                    return isReadAtA();
                });
    }

    /// The node's address now belongs to a node of another cluster.
    @Test
    void nodeOfAnotherCluster_isGivenNothing() throws InterruptedException {
        var other = cluster.node(FakeCluster.A);
        Await.until(
                "requests say which cluster they mean",
                () -> {
                    var unused5 = isReadAtA();
                    return other.wasNamed();
                });
        int reads = other.reads.size();
        int commits = other.commits.size();

        other.belongTo(8);
        for (int i = 0; i < 20; i++) {
            var unused6 = database.put("k", "v" + i);
            assertThat(database.get("k").value()).contains(Bytes.of("v" + i));
        }

        assertThat(other.reads).hasSize(reads);
        assertThat(other.commits).hasSize(commits);
    }

    @Test
    void anAdvertisedAddress_isUsedOnlyIfItShowsTheClustersId() throws InterruptedException {
        try (var nodes = new FakeCluster()) {
            var stranger = nodes.node(FakeCluster.A);
            stranger.belongTo(8);
            stranger.ignoreClusterHeader();
            var builder = Mainstay.builder(FakeCluster.B).timeout(Duration.ofSeconds(30));
            try (var client = nodes.connect(builder)) {
                Await.until("the advertised leader is asked", stranger::wasNamed);
                var unused = client.put("k", "v");
                nodes.node(FakeCluster.B).stop();
                unused = client.put("k", "w");
            }
            assertThat(stranger.commits).isEmpty();
            assertThat(nodes.node(FakeCluster.C).commits).hasSize(1);
        }
    }

    /// The client must not mistake a new cluster for the old one, even if no other nodes answer.
    @Test
    void clusterMadeAnew_isRefused() throws InterruptedException {
        Await.until(
                "requests say which cluster they mean",
                () -> {
                    var unused7 = isReadAtA();
                    return cluster.node(FakeCluster.A).wasNamed();
                });
        cluster.eachNode(node -> node.belongTo(8));

        assertThatThrownBy(() -> database.withTimeout(Duration.ofMillis(200)).put("k", "v"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("belongs to another cluster");
    }

    private boolean isReadAtA() {
        try {
            // The first read finds out which nodes have no leader.
            var unused8 = database.get("k");
            return database.get("k").node().equals(FakeCluster.A);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void session_readsAtItsOwnWrites() throws InterruptedException {
        var session = database.session();
        var put = session.put("k", "v");

        assertThat(session.get("k").value()).contains(Bytes.of("v"));

        assertThat(session.token()).isEqualTo(put.revision());
        assertThat(lastRead().getMode()).isEqualTo(dev.mainstay.client.proto.ReadMode.SESSION);
        assertThat(lastRead().getToken()).isEqualTo(put.revision());

        var unused9 = session.get("k", ReadMode.strict());
        assertThat(lastRead().getMode()).isEqualTo(dev.mainstay.client.proto.ReadMode.STRICT);
    }

    @Test
    void session_takesATokenFromElsewhere_andNeverGoesBack() throws InterruptedException {
        var session = database.session();
        session.advanceTo(40);
        session.advanceTo(30);

        var unused10 = session.getAll(KeyRange.prefix("k"));

        assertThat(lastRead().getToken()).isEqualTo(40);
    }

    @Test
    void prefix_endsAtTheNextPrefix() {
        assertThat(KeyRange.prefix("ab").end()).isEqualTo(Bytes.of("ac"));
        assertThat(KeyRange.prefix(Bytes.of(new byte[] {1, -1})).end())
                .isEqualTo(Bytes.of(new byte[] {2}));
        assertThat(KeyRange.prefix(Bytes.of(new byte[] {-1, -1})).end())
                .isEqualTo(Bytes.of(new byte[] {0}));
        assertThat(KeyRange.prefix("")).isEqualTo(KeyRange.all());
    }

    @Test
    void endpoint_mustBeHostAndPort() {
        assertThatThrownBy(() -> Mainstay.connect("localhost"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Mainstay.connect("localhost:99999"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Mainstay.connect()).isInstanceOf(IllegalArgumentException.class);
    }
}
