package dev.mainstay.client.internal;

/// Receives the result of a call. Exactly one method is called, once, usually on the event loop.
public interface Receiver<A> {

    void answered(A answer, NodeConnection from);

    void failed(CallFailure fault);
}
