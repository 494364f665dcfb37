package dev.mainstay.client.internal;

/// Hears what became of a call: exactly one of the two, once, usually on the event loop.
public interface Receiver<A> {

    void answered(A answer, NodeConnection from);

    void failed(CallFailure fault);
}
