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

/// Wall clocks moved by the shim. Any thread; changes of one node's clock come from one at a time.
///
/// Not moved: what the kernel tells, such as the times of files, and waits for a moment of the wall
/// clock that have begun.
public final class NodeClocks implements Clocks {

    private final List<ShimControl> controls;

    NodeClocks(List<ShimControl> controls) {
        this.controls = controls;
    }

    /// For nodes whose disks are left alone.
    ///
    /// @param folder for the files through which the clocks are set
    public static NodeClocks in(Path folder, int nodes) throws IOException {
        return new NodeClocks(ShimControl.createAll(folder, nodes));
    }

    /// A process that is started with this has the node's clock.
    public Map<String, String> environment(int node) throws IOException {
        return controls.get(node).environment(Shim.library());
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

    /// As of the last time that the process looked at its clock.
    @Override
    public Duration offset(int node) {
        return Duration.ofNanos(controls.get(node).get(Slot.CLOCK_SEEN_NS));
    }
}
