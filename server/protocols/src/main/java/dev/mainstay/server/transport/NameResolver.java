package dev.mainstay.server.transport;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.Deadline;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves all host names of this process, and gives a name's last addresses while DNS is down. An
/// election needs new connections, and the DNS server may have failed together with the leader. The
/// JDK's own cache of stale names lets its caller wait for each refresh. Thread-safe.
///
/// A name counts as deleted if its lookup fails promptly, and for a cause that the system does not
/// call temporary. The JDBC driver's `NodeAddress` has the same rule.
public final class NameResolver implements InetAddressResolver {

    private static final Duration PATIENCE = Duration.ofMillis(100);

    /// A failure that takes so long is a timeout, whatever its message says.
    private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

    /// What glibc, musl and Windows say if no server has answered. The JDK passes on no error code.
    private static final Pattern NO_ANSWER =
            Pattern.compile("Temporary failure|Try again|temporary error");

    private static final ScopedValue<Boolean> SKIPS_REVERSE = ScopedValue.newInstance();

    private final InetAddressResolver system;
    private final Duration patience;
    private final Cache<Question, KnownName> known =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    /// The JDK finds this class through `META-INF/services`.
    public static final class Provider extends InetAddressResolverProvider {

        @Override
        public InetAddressResolver get(Configuration configuration) {
            return new NameResolver(configuration.builtinResolver(), PATIENCE);
        }

        @Override
        public String name() {
            return "mainstay";
        }
    }

    private record Question(String host, int policy) {}

    /// @param patience how long after the beginning of a lookup the last addresses are given
    NameResolver(InetAddressResolver system, Duration patience) {
        this.system = system;
        this.patience = patience;
    }

    /// Returns work for which no address has a name.
    public static Runnable withoutReverseLookups(Runnable work) {
        return () -> ScopedValue.where(SKIPS_REVERSE, true).run(work);
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
        if (SKIPS_REVERSE.isBound()) {
            throw new UnknownHostException();
        }
        return system.lookupByAddress(address);
    }

    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
            throws UnknownHostException {
        var question = new Question(host, policy.characteristics());
        var name = known.getIfPresent(question);
        if (name != null) {
            return name.resolve().stream();
        }
        var addresses = ask(question);
        known.put(question, new KnownName(question, addresses));
        return addresses.stream();
    }

    private List<InetAddress> ask(Question question) throws UnknownHostException {
        var policy = LookupPolicy.of(question.policy);
        return BoundedCall.mayHang(() -> system.lookupByName(question.host, policy).toList());
    }

    /// A name that has had addresses. At most one thread at a time looks it up again.
    private final class KnownName {

        private final Question question;

        /// Volatile: written by the lookup's thread.
        private volatile List<InetAddress> addresses;

        /// Guarded by `this`, as is the next field.
        private @Nullable FutureTask<List<InetAddress>> lookup;

        private Deadline due = Deadline.now();

        KnownName(Question question, List<InetAddress> addresses) {
            this.question = question;
            this.addresses = addresses;
        }

        synchronized List<InetAddress> resolve() throws UnknownHostException {
            if (lookup == null || lookup.isDone()) {
                var next = new FutureTask<>(this::refresh);
                try {
                    Thread.ofPlatform().daemon().name("name-lookup").start(next);
                } catch (OutOfMemoryError _) {
                    // The system has no thread left.
                    return addresses;
                }
                lookup = next;
                due = Deadline.in(patience);
            }
            try {
                return lookup.get(due.remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof UnknownHostException unknown
                        ? unknown
                        : new UnknownHostException(question.host + ": " + e.getCause());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return addresses;
            } catch (TimeoutException _) {
                return addresses;
            }
        }

        private List<InetAddress> refresh() throws UnknownHostException {
            var answerDue = Deadline.in(ANSWER_TIME);
            try {
                addresses = ask(question);
            } catch (UnknownHostException e) {
                if (!answerDue.hasPassed()
                        && !NO_ANSWER.matcher(String.valueOf(e.getMessage())).find()) {
                    // The name was deleted, and its address may be another host's by now.
                    known.invalidate(question);
                    throw e;
                }
            }
            return addresses;
        }
    }
}
