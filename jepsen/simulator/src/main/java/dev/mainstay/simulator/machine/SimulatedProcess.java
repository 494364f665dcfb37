package dev.mainstay.simulator.machine;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A program that runs on a [Host], with its own threads, sockets, files and some static fields.
public final class SimulatedProcess {

    /// The exit code after SIGKILL.
    public static final int KILLED = 137;

    /// The living threads, by the id of the object that the program sees.
    final Map<Long, SimulatedThread> threads = new LinkedHashMap<>();

    final Set<Long> endedThreads = new HashSet<>();
    final List<Closeable> descriptors = new ArrayList<>();
    final List<Thread> shutdownHooks = new ArrayList<>();
    final Map<String, @Nullable Object> statics = new HashMap<>();

    /// The steps that have become due during a pause.
    final List<Runnable> deferred = new ArrayList<>();

    Thread.UncaughtExceptionHandler uncaughtHandler;
    private final Host host;
    private long threadsStarted;
    private int pauses;
    private int exitCode = -1;

    SimulatedProcess(Host host, Thread.UncaughtExceptionHandler uncaughtHandler) {
        this.host = host;
        this.uncaughtHandler = uncaughtHandler;
    }

    public static SimulatedProcess current() {
        return SimulatedThread.current().process;
    }

    public Host host() {
        return host;
    }

    void start(Thread visible) {
        var thread = new SimulatedThread(this, visible, ++threadsStarted);
        if (endedThreads.contains(visible.threadId())
                || threads.putIfAbsent(visible.threadId(), thread) != null) {
            throw new IllegalThreadStateException();
        }
        thread.virtual.start();
    }

    public boolean isAlive() {
        return exitCode < 0;
    }

    /// Returns -1 while the process runs.
    public int exitCode() {
        return exitCode;
    }

    public boolean isPaused() {
        return pauses > 0;
    }

    /// Acts as SIGSTOP. Each call needs a [#resume].
    public void pause() {
        pauses++;
    }

    public void resume() {
        if (--pauses == 0) {
            deferred.forEach(Runnable::run);
            deferred.clear();
        }
    }

    /// Acts as SIGTERM on a program whose shutdown hook ends the process.
    public void terminate() {
        if (shutdownHooks.isEmpty()) {
            kill();
        }
        shutdownHooks.forEach(this::start);
        shutdownHooks.clear();
    }

    /// Acts as SIGKILL: no `finally` block runs.
    public void kill() {
        end(KILLED);
    }

    void end(int code) {
        if (!isAlive()) {
            return;
        }
        exitCode = code;
        host.processes.remove(this);
        try {
            for (var descriptor : List.copyOf(descriptors)) {
                descriptor.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.values().stream()
                .filter(thread -> !thread.equals(Scheduler.running))
                .forEach(SimulatedThread::abandon);
        threads.clear();
        statics.clear();
        uncaughtHandler = (_, _) -> {};
        shutdownHooks.clear();
    }

    /// Returns the name and the stack of each thread. Call this between two steps.
    public String threadDump() {
        return threads.values().stream().map(SimulatedThread::stack).collect(Collectors.joining());
    }
}
