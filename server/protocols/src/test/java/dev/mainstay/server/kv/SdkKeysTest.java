package dev.mainstay.server.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.mainstay.client.Bytes;
import dev.mainstay.client.CompactedException;
import dev.mainstay.client.Database;
import dev.mainstay.client.KeyRange;
import dev.mainstay.client.KeyScan;
import dev.mainstay.client.Lease;
import dev.mainstay.client.LeaseNotFoundException;
import dev.mainstay.client.Mainstay;
import dev.mainstay.client.RangeOptions;
import dev.mainstay.client.proto.CampaignRequest;
import dev.mainstay.client.proto.ElectionGrpc;
import dev.mainstay.client.proto.LeaderRequest;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.support.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The SDK's locks, elections and scans against the real services.
class SdkKeysTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    /// No renewal and no timeout falls into a test.
    private static final Duration NEVER = Duration.ofHours(1);

    private final EtcdFixture etcd = new EtcdFixture();
    private final Database database =
            Mainstay.builder(etcd.channel.authority()).timeout(SOON).connect();

    @AfterEach
    void close() {
        database.close();
        etcd.close();
    }

    private Lease lease() throws InterruptedException {
        return database.leases().grant(NEVER);
    }

    @Test
    void aClosedLock_isNotHeld() throws InterruptedException {
        var lease = lease();
        var first = database.lock("job", lease, SOON).orElseThrow();
        first.close();
        var second = database.lock("job", lease, SOON).orElseThrow();
        first.close();

        assertThat(first.isHeld()).isFalse();
        assertThat(second.isHeld()).isTrue();
        assertThat(database.get(second.key()).entry()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "lease", "revoke by id", "revoke elsewhere", "database"})
    void aLock_isLost_howeverItEnds(String cause) throws InterruptedException {
        var lease = lease();
        var lock = database.lock("job", lease, SOON).orElseThrow();
        var lockLosses = new AtomicInteger();
        var leaseLosses = new AtomicInteger();
        lock.onLost(lockLosses::incrementAndGet);
        lease.onLost(leaseLosses::incrementAndGet);

        switch (cause) {
            case "key" -> database.delete(lock.key());
            case "lease" -> lease.close();
            case "revoke by id" -> database.leases().revoke(lease.id());
            case "database" -> database.close();
            default ->
                    etcd.lease()
                            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.id()).build());
        }

        int expected = cause.equals("key") || cause.equals("lease") ? 0 : 1;
        Await.until(() -> lockLosses.get() == 1 && leaseLosses.get() == expected);
        assertThat(lock.isHeld()).isFalse();
        assertThat(lease.isLost()).isEqualTo(!cause.equals("key"));
    }

    @Test
    void aWaiter_whoseLeaseEnds_stopsWaiting() throws InterruptedException {
        assertThat(database.lock("job", lease(), SOON)).isPresent();
        var lease = lease();
        var waiting = database.lockAsync("job", lease, NEVER);
        Await.until(() -> database.getAll(KeyRange.prefix("job/")).count() == 2);

        lease.close();

        assertThat(waiting)
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(LeaseNotFoundException.class);
    }

    @Test
    void anElection_isSharedWithEtcdsClients() throws Exception {
        var name = ByteString.copyFromUtf8("boss");
        var theirs = ElectionGrpc.newFutureStub(etcd.channel);
        var election = database.election("boss");
        assertThat(election.leader()).isEmpty();
        var term = election.campaign("one", lease(), SOON).orElseThrow();
        var rivalLease = lease();
        var rival =
                theirs.campaign(
                        CampaignRequest.newBuilder()
                                .setName(name)
                                .setLease(rivalLease.id())
                                .setValue(name)
                                .build());

        assertThat(term.proclaim("two")).isTrue();
        var shown = theirs.leader(LeaderRequest.newBuilder().setName(name).build()).get().getKv();
        assertThat(shown.getValue().toStringUtf8()).isEqualTo("two");
        assertThat(shown.getLease()).isNotZero();
        var known = election.nextLeader(null, SOON).orElseThrow();
        assertThat(election.nextLeader(known, Duration.ofMillis(20))).isEmpty();
        assertThat(term.isHeld()).isTrue();
        assertThat(rival).isNotDone();

        term.close();
        assertThat(term.proclaim("three")).isFalse();
        assertThat(election.nextLeader(known, SOON).orElseThrow().value())
                .isEqualTo(Bytes.of("boss"));
        assertThat(rival).succeedsWithin(SOON);
        assertThat(election.campaign("late", lease(), Duration.ZERO)).isEmpty();
        var next = election.campaignAsync("next", lease(), SOON).toCompletableFuture();
        rivalLease.close();
        assertThat(next.get().orElseThrow().token()).isGreaterThan(term.token());
    }

    @Test
    void aScan_readsAllPagesAtOneRevision() throws InterruptedException {
        for (var key : List.of("j", "k1", "k2", "k2\0", "k3", "k4", "l")) {
            database.put(key, "");
        }
        var range = KeyRange.prefix("k");
        var all = RangeOptions.DEFAULT;
        var scan = database.scan(range, all, 2);
        database.delete("k3");
        long newest = database.put("k5", "").revision();

        assertThat(keys(scan)).containsExactly("k1", "k2", "k2\0", "k3", "k4");
        var backwards = all.descending(RangeOptions.SortBy.KEY).atRevision(scan.revision());
        assertThat(keys(database.scan(range, backwards.limit(3), 2)))
                .containsExactly("k4", "k3", "k2\0");
        assertThat(keys(database.scan(range, all.modRevisions(newest, 0), 1)))
                .containsExactly("k5");
        assertThat(keys(database.scan(KeyRange.prefix("none")))).isEmpty();
        database.admin().compact(newest);
        assertThatThrownBy(() -> keys(scan)).isInstanceOf(CompactedException.class);
    }

    private static List<String> keys(KeyScan scan) {
        return scan.stream().map(entry -> entry.key().text()).toList();
    }
}
