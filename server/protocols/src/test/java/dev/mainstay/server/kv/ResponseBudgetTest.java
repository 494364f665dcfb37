package dev.mainstay.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RangeResponse;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.TransactionId;
import dev.mainstay.support.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {

    private static final RangeRequest EVERYTHING = Requests.range("big", "bih").build();

    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(11);

    @Test
    void readersWaitForTheirTurn_butNotForSmallAnswers() throws Exception {
        try (var etcd = new EtcdFixture();
                var others = new Others(etcd)) {
            etcd.put("small", "x".repeat(100_000));
            var waiting = KVGrpc.newFutureStub(etcd.channel).range(EVERYTHING);
            assertThat(etcd.get("small").getCount()).isEqualTo(1);
            assertThat(waiting.isDone()).isFalse();

            others.unread.getFirst().cancel("enough", null);

            assertThat(waiting.get(60, TimeUnit.SECONDS).getKvsCount()).isEqualTo(8);
        }
    }

    @Test
    void aClientThatTakesNothing_losesItsConnection_whenOthersWait() throws Exception {
        try (var etcd = new EtcdFixture();
                var others = new Others(etcd)) {
            var clock = new AtomicLong(System.nanoTime());
            Runnable look = () -> etcd.services.checkSlowClients(clock.addAndGet(LONG_NANOS));
            look.run();
            look.run();
            assertThat(others.ends).isEmpty();

            var waiting = KVGrpc.newFutureStub(etcd.channel).range(EVERYTHING);
            Await.until(() -> {
                look.run();
                return waiting.isDone();
            });

            assertThat(waiting.get().getKvsCount()).isEqualTo(8);
            others.unread.forEach(call -> call.request(1));
            // One connection may have been enough: the other client still gets its answers.
            var end = others.ends.poll(60, TimeUnit.SECONDS);
            while (end != null && end.isOk()) {
                end = others.ends.poll(60, TimeUnit.SECONDS);
            }
            assertThat(end).extracting(Status::getCode).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    /// Clients that take up all the room for large answers and read nothing.
    private static final class Others implements AutoCloseable {

        final BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
        final List<ClientCall<RangeRequest, RangeResponse>> unread = new ArrayList<>();
        private final List<ManagedChannel> clients;

        Others(EtcdFixture etcd) {
            fill(etcd);
            clients = List.of(etcd.connect(), etcd.connect());
            clients.forEach(client -> unread.addAll(askWithoutReading(client, 3, ends)));
            awaitThatNothingLargeFits(etcd);
        }

        @Override
        public void close() {
            clients.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static void fill(EtcdFixture etcd) {
        for (int i = 0; i < 8; i++) {
            etcd.put("big" + i, "x".repeat(1_000_000));
        }
    }

    /// Waits until the requested responses have used up their budget.
    private static void awaitThatNothingLargeFits(EtcdFixture etcd) {
        var error = "no error";
        for (int asked = 0; asked < 500 && error.equals("no error"); asked++) {
            error =
                    EtcdFixture.error(() ->
                            etcd.kv()
                                    .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                                    .range(EVERYTHING));
        }
        assertThat(error).startsWith("4 ");
    }

    /// The transaction was executed. After a timeout its client would have to ask for the outcome.
    @Test
    void aTransactionWhoseAnswerHasNoRoom_isAnsweredWithoutWhatItFound() throws Exception {
        try (var etcd = new EtcdFixture()) {
            fill(etcd);
            var _ = askWithoutReading(etcd.channel, 10, new LinkedBlockingQueue<>());
            awaitThatNothingLargeFits(etcd);
            var txn =
                    Requests.txn()
                            .addSuccess(Requests.op(Requests.put("a", "1")))
                            .addSuccess(Requests.op(Requests.range("big", "bih")));

            var answer =
                    StoreGrpc.newBlockingStub(etcd.channel)
                            .commit(
                                    CommitRequest.newBuilder()
                                            .setId(TransactionId.newBuilder().setHigh(1).setLow(1))
                                            .setTxn(txn)
                                            .build());

            assertThat(answer.getResponsesLost()).isTrue();
            assertThat(answer.getTxn().getSucceeded()).isTrue();
            assertThat(answer.getTxn().getResponsesCount()).isZero();
        }
    }

    private static List<ClientCall<RangeRequest, RangeResponse>> askWithoutReading(
            Channel client, int calls, BlockingQueue<Status> ends) {
        var unread = new ArrayList<ClientCall<RangeRequest, RangeResponse>>();
        for (int i = 0; i < calls; i++) {
            var call = client.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ends.add(status);
                        }
                    },
                    new Metadata());
            call.sendMessage(EVERYTHING);
            call.halfClose();
            unread.add(call);
        }
        return unread;
    }
}
