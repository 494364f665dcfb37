package dev.mainstay.jepsen.disk;

import dev.mainstay.jepsen.disk.ShimControl.Slot;
import dev.mainstay.jepsen.nemesis.Clocks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Clocks that the shim shifts or slows. Thread-safe, but only one thread at a time may change a
/// node's clock.
///
/// Times that come from the kernel, such as file times, are not shifted. Neither are waits for a
/// wall clock deadline that have already begun.
public final class NodeClocks implements Clocks {

    private final List<ShimControl> controls;

    NodeClocks(List<ShimControl> controls) {
        this.controls = controls;
    }

    /// Creates clocks for nodes without emulated disks.
    ///
    /// @param folder holds the files that control the clocks
    public static NodeClocks in(Path folder, int nodes) throws IOException {
        return new NodeClocks(ShimControl.createAll(folder, nodes));
    }

    /// Returns the environment that gives a process this node's clock.
    public Map<String, String> environment(int node) throws IOException {
        return controls.get(node).environment(Shim.library());
    }

    /// Slows the monotonic clock of the node's future processes, so that true time runs `percent`
    /// faster. The wall clock is as slow, but is set right every ten seconds.
    public void slow(int node, int percent) {
        controls.get(node).set(Slot.SLOWNESS_PERCENT, percent);
    }

    @Override
    public int slownessPercent() {
        return controls.stream().mapToInt(c -> (int) c.get(Slot.SLOWNESS_PERCENT)).max().orElse(0);
    }

    @Override
    public void shift(int node, Duration offset) {
        controls.get(node).set(Slot.CLOCK_OFFSET_NS, offset.toNanos());
    }

    @Override
    public void drift(int node, int partsPerMillion) {
        var control = controls.get(node);
        var now = Instant.now();
        control.set(Slot.CLOCK_RATE_PPM, 0);
        control.set(
                Slot.CLOCK_EPOCH_NS,
                TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano());
        control.set(Slot.CLOCK_RATE_PPM, partsPerMillion);
    }

    /// Returns the offset at the process's last reading of its clock.
    @Override
    public Duration offset(int node) {
        return Duration.ofNanos(controls.get(node).get(Slot.CLOCK_SEEN_NS));
    }
}
