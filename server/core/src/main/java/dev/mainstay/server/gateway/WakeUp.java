package dev.mainstay.server.gateway;

import java.util.function.Consumer;

/// A callback that only wakes a waiting thread. The [Gateway] calls it on whichever thread has the
/// result, which saves a detour through the event loop.
public interface WakeUp<T> extends Consumer<T> {}
