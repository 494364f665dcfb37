package dev.mainstay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.mainstay.support.Await;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NameResolverTest {

    /// The server's next answers: an address or an error. The server hangs while there is none.
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    private final InetAddressResolver server =
            new InetAddressResolver() {
                @Override
                public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                        throws UnknownHostException {
                    var answer = Uninterruptibles.takeUninterruptibly(answers);
                    if (!answer.startsWith("127.")) {
                        throw new UnknownHostException(answer);
                    }
                    return Stream.of(InetAddress.ofLiteral(answer));
                }

                @Override
                public String lookupByAddress(byte[] address) throws UnknownHostException {
                    throw new UnknownHostException();
                }
            };

    private static String resolve(NameResolver resolver) {
        try {
            return resolver.lookupByName("db1", LookupPolicy.of(LookupPolicy.IPV4))
                    .toList()
                    .getFirst()
                    .getHostAddress();
        } catch (UnknownHostException _) {
            return "unknown";
        }
    }

    @Test
    void aServerThatHangs_leavesTheLastAddress_untilItAnswers() throws Exception {
        var resolver = new NameResolver(server, Duration.ofMillis(10));
        answers.add("127.0.0.2");

        for (int i = 0; i < 3; i++) {
            assertThat(resolve(resolver)).isEqualTo("127.0.0.2");
        }

        answers.add("127.0.0.3");
        Await.until("the new address counts", () -> resolve(resolver).equals("127.0.0.3"));
        answers.add("Try again");
    }

    @Test
    void aServerThatIsDown_leavesTheLastAddress_butADeletedNameHasNone() {
        var resolver = new NameResolver(server, Duration.ofMinutes(1));
        var down = "Temporary failure in name resolution";
        answers.addAll(List.of("127.0.0.2", "127.0.0.3", down, "Name or service not known", down));

        assertThat(Stream.generate(() -> resolve(resolver)).limit(5))
                .containsExactly("127.0.0.2", "127.0.0.3", "127.0.0.3", "unknown", "unknown");
    }

    @Test
    void theJdkUsesTheResolver_andSkipsReverseLookupsOnRequest() {
        var names = new ArrayList<String>();
        Runnable lookup = () -> names.add(InetAddress.ofLiteral("127.0.0.1").getHostName());

        NameResolver.withoutReverseLookups(lookup).run();
        lookup.run();

        assertThat(names).containsExactly("127.0.0.1", "localhost");
    }
}
