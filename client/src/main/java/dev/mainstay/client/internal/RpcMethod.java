package dev.mainstay.client.internal;

import io.grpc.MethodDescriptor;
import java.util.function.UnaryOperator;

/// A gRPC method with its routing and retry policy.
///
/// @param isPatient whether one attempt may use all the time until the deadline
/// @param repeated marks the request as a retry, once an attempt may have been executed
public record RpcMethod<Q, A>(
        MethodDescriptor<Q, A> descriptor,
        Route route,
        Repeat repeat,
        boolean isPatient,
        UnaryOperator<Q> repeated) {

    /// Which node is asked first.
    public enum Route {
        /// The leader when it is known, which saves a hop.
        LEADER,
        /// The client's home node, which stays the same until it fails.
        HOME
    }

    /// Which failed attempts are retried.
    public enum Repeat {
        /// Every attempt without a definite error, because the request is idempotent.
        ALWAYS,
        /// Only attempts that certainly were not executed.
        IF_REFUSED,
        NEVER
    }

    static <Q, A> RpcMethod<Q, A> of(
            MethodDescriptor<Q, A> descriptor, Route route, Repeat repeat) {
        return new RpcMethod<>(
                descriptor, route, repeat, repeat != Repeat.ALWAYS, UnaryOperator.identity());
    }
}
