package dev.mainstay.simulator.machine;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A simulated machine: an address, two clocks, two cores, a disk, and the processes that run on
/// it.
public final class Host {

    private static final long BOOT_NANOS = TimeUnit.HOURS.toNanos(1);

    /// As many as `jvm.options` shows to the product.
    private static final int CORES = 2;

    /// The wall time at which every simulation begins.
    static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    final Scheduler scheduler;
    final List<SimulatedProcess> processes = new ArrayList<>();
    final Map<Integer, Connection> listeners = new HashMap<>();
    private final Disk disk;
    private final String name;
    private final InetAddress address;
    private final int clockPercent;

    /// The true time until which each core is taken.
    private final long[] coresTakenUntil = new long[CORES];

    long stepNanos;
    private Duration wallOffset = Duration.ZERO;
    private int lastPort = 32_768;
    boolean isOn = true;

    /// @param clockPercent the rate of the monotonic clock, 100 if it is exact
    public Host(Scheduler scheduler, String name, String address, int clockPercent) {
        this.scheduler = scheduler;
        this.name = name;
        this.address = InetAddress.ofLiteral(address);
        this.clockPercent = clockPercent;
        disk = new Disk(scheduler.random);
        scheduler.network.hosts.put(this.address, this);
    }

    public InetAddress address() {
        return address;
    }

    public Disk disk() {
        return disk;
    }

    /// Starts a process, which runs until it exits or is killed. Turns the host on if necessary.
    public SimulatedProcess start(Runnable main, Thread.UncaughtExceptionHandler onError) {
        isOn = true;
        var process = new SimulatedProcess(this, onError);
        processes.add(process);
        process.start(new Thread(main, "main"));
        return process;
    }

    /// Ends all processes without telling their peers, and loses writes that were not synced.
    public void losePower() {
        isOn = false;
        List.copyOf(processes).forEach(SimulatedProcess::kill);
        disk.losePower();
    }

    public void setWallOffset(Duration offset) {
        wallOffset = offset;
    }

    /// Sets how long each step of a thread takes a core. Until then, computing takes no time.
    public void setStepTime(Duration time) {
        stepNanos = time.toNanos();
    }

    /// Queues one step for the core that is free first. Returns the time until the step has ended.
    long queueStep() {
        int first = 0;
        for (int core = 1; core < CORES; core++) {
            first = coresTakenUntil[core] < coresTakenUntil[first] ? core : first;
        }
        coresTakenUntil[first] = Math.max(scheduler.now(), coresTakenUntil[first]) + stepNanos;
        return coresTakenUntil[first] - scheduler.now();
    }

    long nanoTime() {
        return BOOT_NANOS + scheduler.readClock() * clockPercent / 100;
    }

    Instant wallTime() {
        return START.plus(wallOffset).plusNanos(scheduler.readClock());
    }

    /// Returns the true length of a time that this host measures as `nanos`.
    long trueNanos(long nanos) {
        return Math.ceilDiv(Math.min(nanos, Long.MAX_VALUE / 200) * 100, clockPercent);
    }

    int freePort() {
        lastPort = lastPort == 65_535 ? 32_768 : lastPort + 1;
        return lastPort;
    }

    @Override
    public String toString() {
        return name;
    }
}
