/// A node's metrics ([Metrics]) and log output ([Journal]).
///
/// Any thread may record, and recording never blocks. A scrape runs on the HTTP server's threads.
@NullMarked
package dev.mainstay.server.telemetry;

import org.jspecify.annotations.NullMarked;
