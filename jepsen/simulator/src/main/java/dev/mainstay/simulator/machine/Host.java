package dev.mainstay.simulator.machine;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A simulated machine: an address, two clocks, a disk, and the processes that run on it.
public final class Host {

    private static final long BOOT_NANOS = TimeUnit.HOURS.toNanos(1);

    /// The wall time at which every simulation begins.
    static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    final Scheduler scheduler;
    final List<SimulatedProcess> processes = new ArrayList<>();
    final Map<Integer, Connection> listeners = new HashMap<>();
    private final Disk disk;
    private final String name;
    private final InetAddress address;
    private final int clockPercent;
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
