package dev.mainstay.simulator.machine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Gives listed static fields a value for each process, and thresholds a value for each seed. The
/// rewritten classes call this one, and have a copy of their static initializer for it.
public final class Statics {

    /// The copy of a static initializer that sets the fields of one process.
    public static final String FOR_PROCESS = "initializeForProcess$";

    /// The copy of a static initializer that sets the numbers which depend on thresholds.
    public static final String FOR_SEED = "initializeForSeed$";

    private static final Map<String, @Nullable Object> UNSIMULATED = new HashMap<>();
    private static final List<Class<?>> WITH_THRESHOLDS = new ArrayList<>();
    private static final Map<String, Long> REACHED = new TreeMap<>();

    private Statics() {}

    private static Map<String, @Nullable Object> values() {
        return Scheduler.isSimulating() ? SimulatedProcess.current().statics : UNSIMULATED;
    }

    public static @Nullable Object get(Class<?> owner, String field) {
        var values = values();
        if (!values.containsKey(field)) {
            values.put(field, null);
            call(owner, FOR_PROCESS);
        }
        return values.get(field);
    }

    public static void put(Object value, String field) {
        values().put(field, value);
    }

    static boolean isInClassInitializer() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }

    public static void register(Class<?> withThresholds) {
        WITH_THRESHOLDS.add(withThresholds);
    }

    /// Lets all loaded classes read their thresholds again.
    public static void reloadThresholds() {
        List.copyOf(WITH_THRESHOLDS).forEach(type -> call(type, FOR_SEED));
    }

    /// Counts a rare path.
    public static void reach(String path) {
        REACHED.merge(path, 1L, Long::sum);
    }

    /// Returns how often all simulations of this JVM have taken a rare path.
    public static long reached(String path) {
        return REACHED.getOrDefault(path, 0L);
    }

    private static void call(Class<?> type, String name) {
        try {
            var method = type.getDeclaredMethod(name);
            method.setAccessible(true);
            method.invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot initialize " + type, e);
        }
    }
}
