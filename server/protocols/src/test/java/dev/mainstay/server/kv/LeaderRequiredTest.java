package dev.mainstay.server.kv;

import static dev.mainstay.server.kv.EtcdFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.ElectionGrpc;
import dev.mainstay.client.proto.LeaderRequest;
import dev.mainstay.client.proto.LeaderResponse;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderRequiredTest {

    private final EtcdFixture etcd = new EtcdFixture();

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void streamsThatWantALeader_end_whenThereIsNoneForLong() throws Exception {
        etcd.grant(77);
        etcd.put("e/1", "leads");
        var wish = new Metadata();
        wish.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        var wishing = MetadataUtils.newAttachHeadersInterceptor(wish);
        var kept = new Stream<LeaseKeepAliveResponse>();
        var patient = new Stream<LeaseKeepAliveResponse>();
        var observed = new Stream<LeaderResponse>();
        var once = LeaseKeepAliveRequest.newBuilder().setID(77).build();
        LeaseGrpc.newStub(etcd.channel).withInterceptors(wishing).leaseKeepAlive(kept).onNext(once);
        LeaseGrpc.newStub(etcd.channel).leaseKeepAlive(patient).onNext(once);
        ElectionGrpc.newStub(etcd.channel)
                .withInterceptors(wishing)
                .observe(LeaderRequest.newBuilder().setName(bytes("e")).build(), observed);
        kept.answers.acquire();
        patient.answers.acquire();
        observed.answers.acquire();

        etcd.gateway.hasLeader = false;
        etcd.services.checkLeader();
        etcd.services.checkLeader();
        assertThat(kept.end).isNotDone();
        etcd.services.checkLeader();

        assertThat(kept.end.get(60, TimeUnit.SECONDS))
                .isEqualTo("UNAVAILABLE etcdserver: no leader");
        assertThat(observed.end.get(60, TimeUnit.SECONDS))
                .isEqualTo("UNAVAILABLE etcdserver: no leader");
        assertThat(patient.end).isNotDone();
    }

    @Test
    void aMemberThatDeviates_servesOperatorsOnly() throws Exception {
        etcd.grant(77);
        var kept = new Stream<LeaseKeepAliveResponse>();
        LeaseGrpc.newStub(etcd.channel)
                .leaseKeepAlive(kept)
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(77).build());
        kept.answers.acquire();

        etcd.gateway.setDiverged(true);
        etcd.services.checkDivergence();

        assertThat(EtcdFixture.error(() -> etcd.get("a"))).startsWith("14 this member did not");
        assertThat(kept.end.get(60, TimeUnit.SECONDS)).startsWith("UNAVAILABLE this member");
        assertThat(etcd.maintenance().status(StatusRequest.getDefaultInstance()).hasHeader())
                .isTrue();
        etcd.gateway.setDiverged(false);
        assertThat(etcd.get("a").getCount()).isZero();
    }

    private long countAfter(String lsn) {
        var wish = new Metadata();
        wish.put(Metadata.Key.of("x-min-lsn", Metadata.ASCII_STRING_MARSHALLER), lsn);
        return etcd.kv()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(wish))
                .range(RangeRequest.newBuilder().setKey(bytes("a")).setSerializable(true).build())
                .getCount();
    }

    @Test
    void aCallWithAPosition_waitsUntilThatIsShown() {
        assertThat(countAfter("0/0")).isZero();
        assertThat(EtcdFixture.error(() -> countAfter("soon"))).startsWith("3 x-min-lsn must");
        assertThat(EtcdFixture.error(() -> countAfter("0/1")))
                .startsWith("11 x-min-lsn is a future");

        etcd.gateway.catchingUp = this::putA;

        assertThat(countAfter("0/1")).isOne();
    }

    private void putA() {
        var gateway = etcd.gateway;
        var now = gateway.store().position();
        var put =
                List.<Write>of(new Write.Put(Key.wrap(new byte[] {Keyspace.KV, 'a'}), new byte[1]));
        var done = new CompletableFuture<Outcome>();
        gateway.write(
                new Command.Commit(
                        gateway.newId(),
                        gateway.since(),
                        now.revision(),
                        0,
                        0,
                        put,
                        List.of(),
                        List.of()),
                Deadline.in(Duration.ofMinutes(1)),
                done::complete);
        done.join();
    }

    private static final class Stream<A> implements StreamObserver<A> {

        final Semaphore answers = new Semaphore(0);
        final CompletableFuture<String> end = new CompletableFuture<>();

        @Override
        public void onNext(A answer) {
            answers.release();
        }

        @Override
        public void onError(Throwable error) {
            var status = Status.fromThrowable(error);
            end.complete(status.getCode() + " " + status.getDescription());
        }

        @Override
        public void onCompleted() {
            end.complete("completed");
        }
    }
}
