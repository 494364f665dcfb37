/// The gRPC port with its limits and TLS, the node's threads, and the fatal exit of the process.
@NullMarked
package dev.mainstay.server.transport;

import org.jspecify.annotations.NullMarked;
