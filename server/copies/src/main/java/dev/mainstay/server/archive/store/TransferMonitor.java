package dev.mainstay.server.archive.store;

import java.io.IOException;

/// Observes a long transfer, and may end it by throwing.
public interface TransferMonitor {
    TransferMonitor NONE = _ -> {};

    void transferred(long bytes) throws IOException;
}
