package dev.mainstay.simulator.machine;

import java.lang.ref.WeakReference;

/// Takes the place of the product's weak references, so that no run depends on the garbage
/// collector.
public final class KeptReference<T> extends WeakReference<T> {

    private final T kept;

    public KeptReference(T referent) {
        super(referent);
        kept = referent;
    }

    @Override
    public T get() {
        return kept;
    }
}
