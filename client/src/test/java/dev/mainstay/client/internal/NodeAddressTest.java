package dev.mainstay.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.mainstay.support.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Test;

class NodeAddressTest {

    private static final InetSocketAddress KNOWN = new InetSocketAddress("127.0.0.2", 7400);

    /// Each lookup hangs until it gets an address or an error from here.
    private final SynchronousQueue<String> answers = new SynchronousQueue<>();

    private final NodeAddress address =
            new NodeAddress(
                    "db1:7400",
                    host -> {
                        var answer = Uninterruptibles.takeUninterruptibly(answers);
                        if (!answer.startsWith("127.")) {
                            throw new UnknownHostException(answer);
                        }
                        return InetAddress.getByName(answer);
                    });

    /// Answers two lookups, so that the first has certainly ended.
    private void answer(String answer) throws Exception {
        for (int i = 0; i < 2; i++) {
            Await.until(
                    "a lookup runs",
                    () -> {
                        address.resolve(1);
                        return answers.offer(answer);
                    });
        }
    }

    @Test
    void theLastAddress_servesWhileDnsIsDown_andOnlyProbesOnceTheNameIsDeleted() throws Exception {
        assertThat(address.resolve(1).isUnresolved()).isTrue();

        answer("127.0.0.2");
        assertThat(address.resolve(Long.MAX_VALUE)).isEqualTo(KNOWN);

        answer("db1: Temporary failure in name resolution");
        assertThat(address.resolve(Long.MAX_VALUE)).isEqualTo(KNOWN);

        // The JDK's cache repeats a failure without its cause.
        answer("db1");
        assertThat(address.resolve(Long.MAX_VALUE)).isEqualTo(KNOWN);

        Await.until(
                "a prompt failure deletes the name",
                () -> {
                    answer("db1: Der Name oder der Dienst ist nicht bekannt");
                    return address.resolve(1).isUnresolved();
                });
        assertThat(address.resolveOrLast(1)).isEqualTo(KNOWN);
    }
}
