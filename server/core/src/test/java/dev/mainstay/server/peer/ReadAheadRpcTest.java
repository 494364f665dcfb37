package dev.mainstay.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.TxnId;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Everything runs on the test's own thread.
class ReadAheadRpcTest {

    private static final Command COMMAND = new Command.Compact(new TxnId(1, 2), 3, 4);
    private static final long GROUP = 7;

    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();

    private Channel member(boolean isOld) throws IOException {
        var name = InProcessServerBuilder.generateName();
        var builder = InProcessServerBuilder.forName(name).directExecutor();
        if (!isOld) {
            builder.addService(ReadAheadRpc.definition(GROUP, this::read));
        }
        servers.add(builder.build().start());
        channels.add(InProcessChannelBuilder.forName(name).directExecutor().build());
        return channels.getLast();
    }

    private void read(Command command, Runnable done) {
        assertThat(command).isEqualTo(COMMAND);
        heard.add("read");
        done.run();
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void allOthersRead_beforeTheCommandIsProposed_butThoseThatDoNotKnowHow() throws IOException {
        var others = List.of(member(false), member(true), member(false));

        ReadAheadRpc.ask(others, GROUP, COMMAND, Duration.ofHours(1), () -> heard.add("propose"));

        assertThat(heard).containsExactly("read", "read", "propose");
    }
}
