package dev.mainstay.server.kv;

import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Leases;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/// Serves one client's LeaseKeepAlive stream, with backpressure: the next request is read only when
/// fewer than the maximum are in flight and the client reads its responses.
///
/// gRPC calls it on the call's thread, and lease results arrive on the event loop. The lock guards
/// all mutable fields and the order of writes to the stream.
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {

    private static final int IN_FLIGHT_MAX = 64;

    private final Gateway gateway;
    private final ResponseHeaders headers;
    private final KvReads reads;
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> answers;

    private final Object lock = new Object();
    private int inFlight;
    private int owed;
    private boolean isHalfClosed;
    private boolean isOver;

    KeepAliveStream(
            Gateway gateway,
            ResponseHeaders headers,
            KvReads reads,
            ServerCallStreamObserver<LeaseKeepAliveResponse> answers) {
        this.gateway = gateway;
        this.headers = headers;
        this.reads = reads;
        this.answers = answers;
        answers.disableAutoRequest();
        answers.setOnReadyHandler(this::askForOwed);
        answers.setOnCancelHandler(this::end);
        answers.request(IN_FLIGHT_MAX);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        synchronized (lock) {
            inFlight++;
        }
        gateway.leases()
                .keepAlive(
                        request.getID(),
                        reads.deadline(),
                        answer -> answered(request.getID(), answer));
    }

    private void answered(long lease, Leases.Answer answer) {
        synchronized (lock) {
            inFlight--;
            if (isOver) {
                return;
            }
            switch (answer) {
                case Leases.Answer.Alive alive -> send(lease, alive.grantedSeconds());
                // Respond with TTL 0 and not with an error, so that one lost lease does not end the
                // stream for the others.
                case Leases.Answer.NotFound _ -> send(lease, 0);
                case Leases.Answer.NoLeader _ -> {
                    isOver = true;
                    answers.onError(EtcdError.NO_LEADER.asRuntimeException());
                }
            }
            completeWhenDone();
        }
    }

    private void send(long lease, long ttlSeconds) {
        answers.onNext(
                LeaseKeepAliveResponse.newBuilder()
                        .setHeader(headers.now())
                        .setID(lease)
                        .setTTL(ttlSeconds)
                        .build());
        owed++;
        askForOwed();
    }

    private void askForOwed() {
        synchronized (lock) {
            if (!isOver && owed > 0 && answers.isReady()) {
                int count = owed;
                owed = 0;
                answers.request(count);
            }
        }
    }

    private void completeWhenDone() {
        if (isHalfClosed && inFlight == 0 && !isOver) {
            isOver = true;
            answers.onCompleted();
        }
    }

    private void end() {
        synchronized (lock) {
            isOver = true;
        }
    }

    @Override
    public void onError(Throwable gone) {
        end();
    }

    @Override
    public void onCompleted() {
        synchronized (lock) {
            isHalfClosed = true;
            completeWhenDone();
        }
    }
}
