package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A store that keeps its promises, and clients whose calls overlap: makes valid histories.
///
/// Each call takes effect at one moment between its beginning and its end; some are left unknown,
/// with effect or without.
final class Simulation {

    private static final int CLIENTS = 5;
    private static final int UNKNOWN_PERCENT = 3;

    /// A key as the store has it.
    record Entry(long value, long create, long mod, long version) {}

    /// @param value of the answer
    record Answer(@Nullable Object value, long revision) {}

    /// The store decided against the call: it has no effect.
    static final Answer DECLINED = new Answer("declined", -1);

    record Call(
            String function, @Nullable Object asked, CallMetadata about, Supplier<Answer> effect) {}

    final SplittableRandom random;
    final TreeMap<String, Entry> store = new TreeMap<>();
    long revision = 1;

    final Script script = new Script();

    private final List<Call> unfinished = new ArrayList<>();
    private long processes;

    Simulation(long seed) {
        random = new SplittableRandom(seed);
    }

    /// One client with its call under way.
    private final class Client {

        private long process = processes++;
        private @Nullable Call call;
        private @Nullable Answer answer;

        void advance(Supplier<Call> calls) {
            var current = call;
            if (current == null) {
                var begun = calls.get();
                call = begun;
                script.invoke(process, begun.function(), begun.asked(), begun.about());
            } else if (answer == null) {
                answer = current.effect().get();
            } else {
                if (answer.equals(DECLINED)) {
                    script.fail(process, OpFailure.Kind.REFUSED);
                } else {
                    script.ok(process, answer.value(), answer.revision());
                }
                call = null;
                answer = null;
            }
        }

        void leave() {
            var current = call;
            if (current == null) {
                return;
            }
            var isWrite = current.about().mode().isEmpty();
            if (isWrite) {
                if (answer == null) {
                    unfinished.add(current);
                }
                script.info(process);
                process = processes++;
            } else {
                script.fail(process, OpFailure.Kind.TIMEOUT);
            }
            call = null;
            answer = null;
        }

        void finish(Supplier<Call> calls) {
            while (call != null) {
                advance(calls);
            }
        }
    }

    /// @param steps about three for each call
    RunHistory run(int steps, Supplier<Call> calls) {
        List<Client> clients = new ArrayList<>();
        for (var i = 0; i < CLIENTS; i++) {
            clients.add(new Client());
        }
        for (var step = 0; step < steps; step++) {
            var client = clients.get(random.nextInt(CLIENTS));
            if (random.nextInt(100) < UNKNOWN_PERCENT) {
                client.leave();
            } else {
                client.advance(calls);
            }
        }
        clients.forEach(client -> client.finish(calls));
        return script.history();
    }

    /// Calls that were left before they had an effect have it now, or never.
    void finishSome() {
        for (var call : unfinished) {
            if (random.nextBoolean()) {
                var _ = call.effect().get();
            }
        }
        unfinished.clear();
    }

    /// The new revision.
    long put(String key, long value) {
        revision++;
        var old = store.get(key);
        store.put(
                key,
                old == null
                        ? new Entry(value, revision, revision, 1)
                        : new Entry(value, old.create(), revision, old.version() + 1));
        return revision;
    }

    long delete(String key) {
        if (store.remove(key) != null) {
            revision++;
        }
        return revision;
    }
}
