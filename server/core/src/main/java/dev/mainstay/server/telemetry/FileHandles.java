package dev.mainstay.server.telemetry;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.mainstay.consensus.ThrottledWarnings;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Budgets the file descriptors of the process. Connections and files share them, and a node that
/// cannot open a file halts, so clients get only what is left after a reserve. Any thread.
public final class FileHandles {

    private static final Logger LOG = LoggerFactory.getLogger(FileHandles.class);

    private static final int STORE_FILES_MIN = 64;

    /// A bulk load leaves a file for every few megabytes, and a read of a closed file is slow.
    private static final int STORE_FILES_MAX = 16_384;

    /// Reserved for log files, connections to members, and whatever opens between two counts.
    private static final int OTHERS = 64;

    /// An estimate of the handles of jars, ports and reserves.
    private static final int ALWAYS_OPEN = 512;

    /// Counting reads a directory with an entry for each handle. So it is done only once for this
    /// many connections, or for this part of the free handles if that is more.
    private static final int ADMITTED_PER_COUNT = 16;

    /// The JVM has already raised the limit as far as the system allows.
    public static final FileHandles OF_PROCESS = ofProcess();

    private final LongSupplier open;
    private final long max;
    private final ThrottledWarnings warnings = new ThrottledWarnings();

    /// Guarded by `this`, like the fields below.
    private long counted;

    private int admitted;
    private long refused;
    private int setAside;

    FileHandles(LongSupplier open, long max) {
        this.open = open;
        this.max = max;
    }

    private static FileHandles ofProcess() {
        return ManagementFactory.getOperatingSystemMXBean()
                        instanceof UnixOperatingSystemMXBean unix
                ? new FileHandles(
                        unix::getOpenFileDescriptorCount, unix.getMaxFileDescriptorCount())
                : new FileHandles(() -> 0, Long.MAX_VALUE);
    }

    /// Returns how many files the store may keep open.
    public int storeFilesMax() {
        return Math.clamp(max / 4, STORE_FILES_MIN, STORE_FILES_MAX);
    }

    /// Returns how many connections are admitted even while the store has all its files open.
    public long connectionsMax() {
        return max - 2L * storeFilesMax() - ALWAYS_OPEN;
    }

    /// Reserves handles for the HTTP port, which cannot call [#admitsClient].
    ///
    /// @return how many connections it may have: `wanted`, but at most a fifth of all handles
    public synchronized int setAsideForHttp(int wanted) {
        setAside = (int) Math.min(wanted, max / 5);
        return setAside;
    }

    /// Returns whether a client connection that was just accepted may stay open.
    public synchronized boolean admitsClient() {
        long limit = max - storeFilesMax() - OTHERS - setAside;
        long perCount = Math.max(ADMITTED_PER_COUNT, (limit - counted) / ADMITTED_PER_COUNT);
        if (counted == 0 || admitted >= perCount || counted + admitted >= limit) {
            counted = open.getAsLong();
            admitted = 0;
        }
        if (counted + admitted < limit) {
            admitted++;
            return true;
        }
        refused++;
        if (warnings.isDue()) {
            LOG.warn(
                    "closes new connections: {} of {} file handles are in use, and files need the"
                            + " rest (ulimit -n; systemd: LimitNOFILE). Of others it tells once a"
                            + " minute",
                    counted,
                    max);
        }
        return false;
    }

    /// Returns the metrics by name.
    public synchronized Map<String, Long> gauges() {
        return Map.of("open", open.getAsLong(), "max", max, "refused_connections", refused);
    }
}
