/// The HTTP port: Patroni's health checks, so that existing load balancers and probes work, and
/// Prometheus metrics. Start at [HttpPort].
///
/// Each request runs on a virtual thread, and the number of connections is limited. All requests
/// are read-only.
@NullMarked
package dev.mainstay.server.admin.http;

import org.jspecify.annotations.NullMarked;
