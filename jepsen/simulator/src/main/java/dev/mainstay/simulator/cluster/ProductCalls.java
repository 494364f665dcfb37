package dev.mainstay.simulator.cluster;

import com.google.common.base.Throwables;
import dev.mainstay.simulator.machine.Replaces;
import dev.mainstay.simulator.machine.Replaces.Scope;
import dev.mainstay.simulator.machine.Scheduler;
import dev.mainstay.simulator.machine.Statics;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.RocksSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Replaces the methods by which the product and Ratis reach RocksDB, thresholds and the real
/// process.
public final class ProductCalls {

    private static final String STORE = "dev.mainstay.statemachine.storage.ByteStore";
    private static final String THRESHOLDS = "dev.mainstay.statemachine.tuning.Thresholds";
    private static final String THREAD_BEAN = "com.sun.management.ThreadMXBean";

    private static long thresholdSeed;
    private static int tinyPercent;

    private ProductCalls() {}

    /// Makes each threshold tiny with the given chance. Call this between two simulations.
    public static void chooseThresholds(long seed, int percent) {
        thresholdSeed = seed;
        tinyPercent = percent;
        Statics.reloadThresholds();
    }

    @Replaces(value = THRESHOLDS, scope = Scope.ALL_THREADS)
    public static long of(long usual, long tiny) {
        return new SplittableRandom((thresholdSeed * 1_000_003 + usual) * 31 + tiny).nextInt(100)
                        < tinyPercent
                ? tiny
                : usual;
    }

    @Replaces(value = THRESHOLDS, scope = Scope.ALL_THREADS)
    public static int of(int usual, int tiny) {
        return (int) of((long) usual, (long) tiny);
    }

    @Replaces(value = THRESHOLDS, scope = Scope.ALL_THREADS)
    public static boolean areTiny() {
        return tinyPercent > 0;
    }

    @Replaces(STORE)
    public static ByteStore open(Path directory, RocksSettings settings, Runnable onFreed) {
        return new SimulatedStore(directory, false, onFreed);
    }

    @Replaces(STORE)
    public static ByteStore openReadOnly(Path directory, RocksSettings settings) {
        return new SimulatedStore(directory, true, () -> {});
    }

    @Replaces("dev.mainstay.server.telemetry.Journal")
    public static void fatal(int exitCode, String line, @Nullable Throwable cause) {
        Trace.current()
                .add(
                        "FATAL "
                                + line
                                + (cause == null
                                        ? ""
                                        : "\n" + Throwables.getStackTraceAsString(cause)));
        Runtime.getRuntime().halt(exitCode);
    }

    @Replaces(value = "java.lang.management.ManagementFactory", scope = Scope.APPLICATION_CALLS)
    public static List<?> getGarbageCollectorMXBeans() {
        return List.of();
    }

    @Replaces(value = "java.lang.management.ThreadMXBean", scope = Scope.APPLICATION_CALLS)
    public static long getCurrentThreadCpuTime(java.lang.management.ThreadMXBean threads) {
        return Scheduler.isSimulating() ? Scheduler.threadNanos() : 0;
    }

    @Replaces(value = THREAD_BEAN, scope = Scope.APPLICATION_CALLS)
    public static long getThreadAllocatedBytes(Object threads, long thread) {
        return 0;
    }

    @Replaces(value = THREAD_BEAN, scope = Scope.APPLICATION_CALLS)
    public static long getCurrentThreadAllocatedBytes(Object threads) {
        return 0;
    }

    @Replaces("dev.mainstay.server.archive.store.MountTable")
    public static String read(Path table) {
        return "";
    }
}
