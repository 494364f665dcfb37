package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// The directed links between nodes.
public interface Links {

    /// Blocks the traffic from `from` to `to`. The opposite direction is a separate link.
    void cut(int from, int to) throws IOException;

    /// Returns whether these links support [#refuse] and [#ports].
    boolean canRefuse();

    /// Ends the connections that `from` has opened to `to`, and refuses new ones. To `from` it
    /// looks as if the process of `to` had exited.
    void refuse(int from, int to) throws IOException;

    /// Returns the controls for single ports; empty if these links have none.
    default Optional<PeerPorts> ports() {
        return Optional.empty();
    }

    /// Delays the traffic on a link.
    ///
    /// @param jitter the maximum of a uniformly random extra delay
    void delay(int from, int to, Duration delay, Duration jitter) throws IOException;

    /// Drops this percentage of packets. Relays cannot see packets, so they delay bytes and break
    /// connections instead.
    void lose(int from, int to, int percent) throws IOException;

    /// Returns the highest loss at which the nodes still carry their load, and a member still
    /// fetches a checkpoint within minutes.
    int bearableLossPercent();

    /// Removes all impairments from all links.
    void heal() throws IOException;

    /// Returns how many packets or stream chunks were dropped, delayed or held back on this link so
    /// far. This is the evidence for a link fault.
    long hindered(int from, int to) throws IOException;
}
