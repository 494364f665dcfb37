package dev.mainstay.server.sql.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BlockingReplyTest {

    @Test
    void theWaiterGetsWhatAnotherThreadGives_alsoIfItCameBefore() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            int number = i;
            var reply = new BlockingReply<Integer>();
            var giver = Thread.startVirtualThread(() -> reply.accept(number));
            if (i % 2 == 0) {
                giver.join();
            }
            assertThat(reply.takeOutcome()).isEqualTo(number);
        }
    }

    @Test
    void whoIsInterrupted_waitsNoLonger() {
        var reply = new BlockingReply<Integer>();
        Thread.currentThread().interrupt();

        assertThatThrownBy(reply::takeOutcome).hasMessageContaining("terminating connection");
        assertThat(Thread.interrupted()).isTrue();
    }
}
