package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TermConnectionTest {

    @TempDir Path root;

    @Test
    void aVoterReportsItsTerm_untilItStops() throws Exception {
        try (var group = LocalGroup.started(root, 1, options -> options)) {
            var voter = group.commit("v1");
            var member = voter.log().membership().voters().getFirst();
            var connection = new TermConnection(voter.id(), member, PeerEncryption.NONE);
            var terms = new LinkedBlockingQueue<Long>();
            assertThat(connection.ask(terms::add)).as("before it is connected").isFalse();

            var reader = Thread.ofPlatform().start(connection::run);
            Await.until("a request is sent", () -> connection.ask(terms::add));
            assertThat(terms.take()).isEqualTo(voter.log().status().term());

            voter.stop();
            reader.join();
            assertThat(connection.ask(terms::add)).isFalse();
        }
    }
}
