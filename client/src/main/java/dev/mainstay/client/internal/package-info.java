/// The SDK's connections, routing and retries. Start at `UnaryCall`.
///
/// Any thread may start a call, and none blocks; responses arrive on the event loop. This package
/// deals only in protobuf messages and gRPC statuses, which `dev.mainstay.client` converts for the
/// application.
@NullMarked
package dev.mainstay.client.internal;

import org.jspecify.annotations.NullMarked;
