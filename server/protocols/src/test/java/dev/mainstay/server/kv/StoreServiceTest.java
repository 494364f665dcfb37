package dev.mainstay.server.kv;

import static dev.mainstay.server.kv.EtcdFixture.bytes;
import static dev.mainstay.server.kv.EtcdFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.Compare;
import dev.mainstay.client.proto.OutcomeRequest;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.ReadMode;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.TransactionId;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.support.Deadline;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// How long the calls of the SDK may take.
class StoreServiceTest {

    private static final TransactionId ID =
            TransactionId.newBuilder().setHigh(0x5d).setLow(1).build();
    private static final ReadRequest READ =
            ReadRequest.newBuilder()
                    .setRange(RangeRequest.newBuilder().setKey(bytes("a")))
                    .setMode(ReadMode.STRICT)
                    .build();

    private final EtcdFixture etcd = new EtcdFixture();

    @AfterEach
    void stop() {
        etcd.close();
    }

    private StoreGrpc.StoreBlockingStub within(long seconds) {
        return StoreGrpc.newBlockingStub(etcd.channel).withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    private static CommitRequest commit() {
        var put = PutRequest.newBuilder().setKey(bytes("a")).setValue(bytes("1"));
        return CommitRequest.newBuilder()
                .setId(ID)
                .setTxn(
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put)))
                .build();
    }

    @Test
    void everyCall_endsWithItsClientsDeadline_orAfterTheOwnLimit() {
        var outcome = OutcomeRequest.newBuilder().setId(ID).build();
        var gateway = etcd.gateway;

        gateway.assertLimit(20, 30, () -> within(30).commit(commit()));
        gateway.assertLimit(20, 30, () -> within(30).read(READ));
        gateway.assertLimit(20, 30, () -> within(30).outcome(outcome));
        gateway.assertLimit(60, 60, () -> within(3_600).read(READ));
    }

    @Test
    void afterAFork_theRevisionsAndOutcomesOfTheLostHistory_areRefused() throws Exception {
        var gateway = etcd.gateway;
        var forked = new CompletableFuture<Outcome>();
        var fork = new Command.Fork(gateway.newId(), gateway.since(), 0, null);
        gateway.write(fork, Deadline.in(Duration.ofSeconds(30)), forked::complete);
        forked.get();
        var lost = READ.getRange().toBuilder().setRevision(5).build();
        var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(lost));
        txn.addAllSuccess(commit().getTxn().getSuccessList());
        var withToken = READ.toBuilder().setMode(ReadMode.SESSION).setToken(5).build();
        var question = OutcomeRequest.newBuilder().setId(ID).setSince(5).build();
        var minLsn = new Metadata();
        minLsn.put(Metadata.Key.of("x-min-lsn", Metadata.ASCII_STRING_MARSHALLER), "0/FFF");
        var waiting = etcd.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(minLsn));

        assertThat(error(() -> etcd.kv().range(lost))).contains("has been compacted");
        assertThat(error(() -> etcd.kv().txn(txn.build()))).contains("has been compacted");
        assertThat(error(() -> within(30).read(withToken))).startsWith("11 mainstay: the token");
        assertThat(error(() -> waiting.range(READ.getRange()))).contains("not in the history");
        assertThat(within(30).outcome(question).getState().name()).isEqualTo("EXPIRED");
    }

    /// A reused id must not crash the node: the client would then crash the next node too.
    @Test
    void anIdThatAnotherTransactionHad_isRefused() {
        var _ = within(30).commit(commit());
        // This comparison is true now, but was false when the first transaction was executed.
        var isThere =
                Requests.compare("a", Compare.CompareTarget.CREATE, Compare.CompareResult.GREATER);
        var other = commit().toBuilder();
        other.getTxnBuilder().addCompare(isThere);

        assertThat(error(() -> within(30).commit(other.build())))
                .isEqualTo("3 mainstay: the transaction id was used for another transaction");
        assertThat(within(30).commit(commit()).getRepeatedAnswer()).isTrue();
    }

    @Test
    void aReadThatCannotRunInTheClientsTime_endsInTheClientsWords() {
        etcd.gateway.readiness = new Readiness.NoLeader("none elected");

        assertThat(error(() -> within(30).read(READ))).isEqualTo("4 context deadline exceeded");
        assertThat(error(() -> within(3_600).read(READ))).isEqualTo("14 etcdserver: no leader");
    }
}
