package dev.mainstay.client.internal;

import io.grpc.ManagedChannel;
import java.util.concurrent.ScheduledExecutorService;

/// Opens channels to nodes, and owns the one thread that serves them all.
public interface Transport {

    /// Returns an unconnected channel to `address`. The caller shuts it down.
    ManagedChannel open(String address);

    /// The event loop: answers arrive on it, timers fire on it. Nothing on it may block.
    ScheduledExecutorService eventLoop();

    /// Ends the event loop.
    void close();
}
