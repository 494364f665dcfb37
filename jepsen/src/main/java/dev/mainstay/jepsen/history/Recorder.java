package dev.mainstay.jepsen.history;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records the events of all threads of a run.
///
/// One lock orders the events, so index and time grow together. Call [#invoke] before a call's
/// first byte is sent, and record the completion after its response has arrived.
public final class Recorder {

    private final ReentrantLock lock = new ReentrantLock();
    // This field and the next are guarded by lock.
    private final List<Event> events = new ArrayList<>();
    private long nextIndex;
    private final boolean keeps;
    private final Consumer<Event> listener;
    private final long startNanos = System.nanoTime();
    private final AtomicLong processes = new AtomicLong();
    private final AtomicLong faults = new AtomicLong();

    /// @param listener receives each event once, in order and under the lock, so it must be quick
    public Recorder(Consumer<Event> listener) {
        this(listener, true);
    }

    private Recorder(Consumer<Event> listener, boolean keeps) {
        this.listener = listener;
        this.keeps = keeps;
    }

    /// Creates a recorder that only passes events to the listener, for runs whose history does not
    /// fit in memory.
    public static Recorder forgetful(Consumer<Event> listener) {
        return new Recorder(listener, false);
    }

    /// Returns an unused process number.
    public long newProcess() {
        return processes.getAndIncrement();
    }

    public Event invoke(
            long process,
            String workload,
            String function,
            @Nullable Object value,
            CallMetadata about) {
        return add(process, Event.Type.INVOKE, workload, function, value, null, about);
    }

    public void ok(Event invoke, @Nullable Object value, CallMetadata about) {
        complete(invoke, Event.Type.OK, value, null, about);
    }

    public void fail(Event invoke, OpFailure failure) {
        complete(invoke, Event.Type.FAIL, invoke.value(), failure, invoke.about());
    }

    /// Records an unknown outcome. The process of `invoke` must not be used again.
    public void info(Event invoke, OpFailure failure) {
        complete(invoke, Event.Type.INFO, invoke.value(), failure, invoke.about());
    }

    /// Records the start of a fault. [#healed] records its end.
    public Event fault(String kind, @Nullable Object what) {
        var about = CallMetadata.NOTHING.at(0, faults.incrementAndGet());
        return add(Event.NEMESIS, Event.Type.INVOKE, "nemesis", kind, what, null, about);
    }

    public void healed(Event fault, @Nullable Object evidence) {
        complete(fault, Event.Type.INFO, evidence, null, fault.about());
    }

    public long nanos() {
        return System.nanoTime() - startNanos;
    }

    /// Returns the events recorded so far. Must not be called on a [#forgetful] recorder.
    public RunHistory history() {
        assert keeps : "a forgetful recorder has no history";
        lock.lock();
        try {
            return new RunHistory(events);
        } finally {
            lock.unlock();
        }
    }

    private void complete(
            Event invoke,
            Event.Type type,
            @Nullable Object value,
            @Nullable OpFailure failure,
            CallMetadata about) {
        add(invoke.process(), type, invoke.workload(), invoke.function(), value, failure, about);
    }

    private Event add(
            long process,
            Event.Type type,
            String workload,
            String function,
            @Nullable Object value,
            @Nullable OpFailure failure,
            CallMetadata about) {
        lock.lock();
        try {
            var event =
                    new Event(
                            nextIndex++,
                            nanos(),
                            process,
                            type,
                            workload,
                            function,
                            value,
                            failure,
                            about);
            if (keeps) {
                events.add(event);
            }
            listener.accept(event);
            return event;
        } finally {
            lock.unlock();
        }
    }
}
