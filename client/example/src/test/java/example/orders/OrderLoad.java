package example.orders;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;

/// Threads that order the same four items without a pause, and record how each call ended. Each
/// call has a customer of its own. No constraint would stop a second order of that customer.
final class OrderLoad implements AutoCloseable {

    private static final int THREADS = 8;
    private static final List<String> ITEMS = List.of("apples", "pears", "plums", "figs");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// The id that each call has returned, by customer.
    final Map<String, Long> returned = new ConcurrentHashMap<>();

    /// What the other calls have thrown, by customer.
    final Map<String, RuntimeException> thrown = new ConcurrentHashMap<>();

    final LongAccumulator longestCallMillis = new LongAccumulator(Math::max, 0);

    private final AtomicLongArray placedByThread = new AtomicLongArray(THREADS);
    private final CompletableFuture<?>[] threads = new CompletableFuture<?>[THREADS];

    /// Written by the test's thread.
    private volatile boolean isClosed;

    OrderLoad(OrderService service) {
        for (int i = 0; i < THREADS; i++) {
            int thread = i;
            threads[i] =
                    CompletableFuture.runAsync(
                            () -> placeOrders(service, thread), task -> new Thread(task).start());
        }
    }

    private void placeOrders(OrderService service, int thread) {
        var random = new Random(thread);
        while (!isClosed) {
            var customer = UUID.randomUUID().toString();
            var item = ITEMS.get(random.nextInt(ITEMS.size()));
            long began = System.nanoTime();
            try {
                returned.put(customer, service.place(customer, item, 1 + random.nextInt(3)));
                placedByThread.incrementAndGet(thread);
            } catch (RuntimeException e) {
                thrown.put(customer, e);
            }
            longestCallMillis.accumulate(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
        }
    }

    /// Waits until every thread has placed ten more orders, so that none can hang unnoticed.
    void awaitProgress() {
        var before = IntStream.range(0, THREADS).mapToLong(placedByThread::get).toArray();
        await("orders of all threads")
                .atMost(PATIENCE)
                .until(() ->
                        IntStream.range(0, THREADS)
                                .allMatch(i -> placedByThread.get(i) >= before[i] + 10));
    }

    @Override
    public void close() {
        isClosed = true;
        CompletableFuture.allOf(threads).orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }
}
