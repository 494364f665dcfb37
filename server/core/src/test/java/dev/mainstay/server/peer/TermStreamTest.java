package dev.mainstay.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Peers;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Everything runs on the test's own thread.
class TermStreamTest {

    private static final long LONG = Long.MAX_VALUE;

    private final List<StreamObserver<TermResponse>> asked = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    private TermStream open(long timeoutNanos) throws IOException {
        var name = InProcessServerBuilder.generateName();
        var builder = InProcessServerBuilder.forName(name).directExecutor();

        builder.addService(
                ServerServiceDefinition.builder(TermStream.SERVICE)
                        .addMethod(TermStream.ASK, ServerCalls.asyncBidiStreamingCall(this::serve))
                        .build());
        servers.add(builder.build().start());
        var channel = InProcessChannelBuilder.forName(name).directExecutor().build();
        channels.add(channel);
        var stream = new TermStream(TermRequest.getDefaultInstance(), timeoutNanos);
        stream.open(channel);
        return stream;
    }

    private StreamObserver<TermRequest> serve(StreamObserver<TermResponse> answers) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TermRequest request) {
                asked.add(answers);
            }

            @Override
            public void onError(Throwable t) {
                heard.add("cancelled");
            }

            @Override
            public void onCompleted() {
                answers.onCompleted();
            }
        };
    }

    private void answer(long term) {
        asked.removeFirst().onNext(TermResponse.newBuilder().setTerm(term).build());
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void answers_belongToTheQuestionsInTheirOrder() throws IOException {
        var stream = open(LONG);

        stream.ask(term -> heard.add("a " + term));
        stream.ask(term -> heard.add("b " + term));
        answer(5);
        stream.ask(term -> heard.add("c " + term));
        answer(6);
        answer(7);

        assertThat(heard).containsExactly("a 5", "b 6", "c 7");
    }

    @Test
    void theEndOfTheStream_isNoAnswer_andAnotherOneTakesItsPlace() throws IOException {
        var stream = open(LONG);
        stream.ask(term -> heard.add("a " + term));
        assertThat(stream.isOver()).isFalse();

        servers.forEach(Server::shutdownNow);
        stream.ask(term -> heard.add("b " + term));

        assertThat(heard).contains("a " + Peers.NO_ANSWER, "b " + Peers.NO_ANSWER);
        assertThat(stream.isOver()).isTrue();
    }

    @Test
    void aMemberThatIsSilentForLong_isNoLongerAsked() throws IOException {
        var stream = open(-1);
        stream.ask(term -> heard.add("a " + term));

        stream.ask(term -> heard.add("b " + term));

        assertThat(heard).contains("cancelled", "a " + Peers.NO_ANSWER, "b " + Peers.NO_ANSWER);
        assertThat(stream.isOver()).isTrue();
    }
}
