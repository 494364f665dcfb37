package dev.mainstay.simulator.machine;

import static dev.mainstay.simulator.machine.Replaces.Scope.ALL_CALLS;
import static dev.mainstay.simulator.machine.Replaces.Scope.ALL_THREADS;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/// Replaces the JDK's clocks and its sources of random numbers.
public final class TimeAndChance {

    private TimeAndChance() {}

    @Replaces(value = "java.lang.System", scope = ALL_CALLS)
    public static long nanoTime() {
        return Scheduler.isSimulating()
                ? SimulatedProcess.current().host().nanoTime()
                : System.nanoTime();
    }

    @Replaces(value = "java.lang.System", scope = ALL_CALLS)
    public static long currentTimeMillis() {
        return Scheduler.isSimulating()
                ? currentInstant().toEpochMilli()
                : System.currentTimeMillis();
    }

    @Replaces("java.time.Clock")
    public static Instant currentInstant() {
        return SimulatedProcess.current().host().wallTime();
    }

    /// A class is initialized in only one of a JVM's simulations, so it takes no number of that
    /// one.
    @Replaces("java.util.Random")
    public static long seedUniquifier() {
        return Statics.isInClassInitializer()
                ? 1
                : SimulatedProcess.current().host().scheduler.draw();
    }

    @Replaces("java.util.concurrent.ThreadLocalRandom")
    public static long nextSeed(ThreadLocalRandom random) {
        return SimulatedProcess.current().host().scheduler.draw();
    }

    @Replaces("java.security.SecureRandom")
    public static void nextBytes(Object random, byte[] bytes) {
        new SplittableRandom(seedUniquifier()).nextBytes(bytes);
    }

    @Replaces("java.lang.Math")
    public static double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Replaces("java.util.Collections")
    public static void shuffle(List<?> list) {
        Collections.shuffle(list, ThreadLocalRandom.current());
    }

    /// All identity hashes are 1 in this JVM, which would make the maps of enums slow.
    @Replaces(value = "java.lang.Enum", scope = ALL_THREADS)
    @SuppressWarnings("EnumOrdinal")
    public static int hashCode(Enum<?> constant) {
        return constant.ordinal();
    }
}
