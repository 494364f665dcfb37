/// The gRPC port with its limits and TLS ([GrpcPort]), the node's threads ([NodeThreads]), host
/// names ([NameResolver]), and the fatal exit of the process ([Halt]).
@NullMarked
package dev.mainstay.server.transport;

import org.jspecify.annotations.NullMarked;
