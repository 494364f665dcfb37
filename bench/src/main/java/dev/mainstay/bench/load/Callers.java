package dev.mainstay.bench.load;

import dev.mainstay.client.Mainstay;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import dev.mainstay.support.Deadline;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that use a cluster while an operator changes it. Each waits for its response, and no
/// call may fail. The program runs until its standard input ends, then prints the number of calls.
public final class Callers {

    static final Map<String, String> OPTIONS =
            Map.of(
                    "endpoints",
                    "",
                    "client",
                    "jetcd",
                    "callers",
                    "8",
                    "user",
                    "",
                    "pause",
                    "5",
                    "capacity",
                    "100",
                    "upgrade",
                    "no");

    /// The limit of a call.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// The time of a longer call is printed, so that it can be found in the nodes' journals.
    private static final Duration SLOW = Duration.ofSeconds(2);

    private final Options options;
    private final Capacity capacity;
    private final Duration patience;
    private final List<String> endpoints;
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    /// The calls that a node gave up after its own time limit.
    private final AtomicLong late = new AtomicLong();

    /// The longest call's duration in nanoseconds.
    private final AtomicLong longest = new AtomicLong();

    private volatile boolean isOver;

    /// Released builds may drop a call that was sent just before their GOAWAY. Such calls are
    /// counted separately until a line on standard input ends the upgrade. Volatile, because the
    /// main thread sets it.
    private volatile boolean hasOldNodes;

    private final AtomicLong cutOff = new AtomicLong();

    /// One put or get.
    private interface Call {
        void run(String key, boolean isPut) throws Exception;
    }

    Callers(Options options) {
        this.options = options;
        capacity = new Capacity(options.number("capacity"));
        patience = capacity.patience(TIMEOUT);
        hasOldNodes = options.text("upgrade").equals("yes");
        this.endpoints = List.of(options.text("endpoints").split(",", -1));
    }

    public static void main(String[] arguments) throws Exception {
        System.exit(new Callers(Options.orExit(arguments, OPTIONS)).run().exitCode());
    }

    private Verdict run() throws IOException, InterruptedException {
        if (options.text("client").equals("sdk")) {
            var builder = Mainstay.builder(endpoints.toArray(String[]::new)).timeout(patience);
            var user = options.text("user").split(":", 2);
            if (user.length == 2) {
                builder.user(user[0], user[1]);
            }
            try (var database = builder.connect()) {
                callAll((key, isPut) -> {
                    if (isPut) {
                        database.put(key, "v");
                    } else {
                        database.get(key);
                    }
                });
            }
        } else {
            var urls = endpoints.stream().map(endpoint -> "http://" + endpoint);
            try (var client = Client.builder().endpoints(urls.toArray(String[]::new)).build()) {
                var kv = client.getKVClient();
                callAll((key, isPut) -> {
                    var bytes = ByteSequence.from(key, StandardCharsets.US_ASCII);
                    var answer = isPut ? kv.put(bytes, bytes) : kv.get(bytes);
                    answer.get(patience.toSeconds(), TimeUnit.SECONDS);
                });
            }
        }
        System.out.printf(
                "%s: %,d calls, %,d failed, %,d timed out, %,d cut off by old nodes, the longest"
                        + " took %d ms%n",
                options.text("client"),
                calls.get(),
                failed.get(),
                late.get(),
                cutOff.get(),
                TimeUnit.NANOSECONDS.toMillis(longest.get()));
        return verdict();
    }

    Verdict verdict() {
        return capacity.verdict(failed.get() == 0 && calls.get() > 0, late.get() == 0);
    }

    private void callAll(Call call) throws IOException, InterruptedException {
        var threads = new ArrayList<Thread>();
        for (var i = 0; i < capacity.clients(options.number("callers")); i++) {
            var key = "callers/" + i;
            threads.add(Thread.ofPlatform().name(key).start(() -> callOn(call, key)));
        }
        while (System.in.read() >= 0) {
            hasOldNodes = false;
        }
        isOver = true;
        for (var thread : threads) {
            thread.join();
        }
    }

    void succeeded() {
        calls.incrementAndGet();
    }

    /// @param isHung whether the caller has had no success for as long as a call may take
    void failed(String error, boolean isHung) {
        if (hasOldNodes && error.contains("Connection closed after GOAWAY")) {
            cutOff.incrementAndGet();
            return;
        }
        var count = !isHung && error.contains("etcdserver: request timed out") ? late : failed;
        if (count.incrementAndGet() <= 10) {
            System.out.printf("%tT.%<tL a call failed: %s%n", System.currentTimeMillis(), error);
        }
    }

    private void callOn(Call call, String key) {
        var hang = Deadline.in(patience);
        for (var i = 0; !isOver; i++) {
            var begun = System.nanoTime();
            try {
                call.run(key, i % 2 == 0);
                succeeded();
                hang = Deadline.in(patience);
                Thread.sleep(options.number("pause"));
            } catch (Exception e) {
                failed(e.toString(), hang.hasPassed());
            }
            long nanos = System.nanoTime() - begun;
            if (nanos > longest.getAndAccumulate(nanos, Math::max) && nanos > SLOW.toNanos()) {
                System.out.printf(
                        "%tT.%<tL the longest call so far took %d ms%n",
                        System.currentTimeMillis(), TimeUnit.NANOSECONDS.toMillis(nanos));
            }
        }
    }
}
