package dev.mainstay.server.group;

import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A value that is derived from replicated settings, and derived again only after they have
/// changed. Thread-safe.
public final class SettingCache<T> implements Supplier<T> {

    private record Cached<T>(Store store, long changes, T value) {}

    private final Supplier<Store> store;
    private final Function<ReadView, T> derive;

    /// Volatile: written by any reader. A lost update only costs another read.
    private volatile @Nullable Cached<T> cached;

    public SettingCache(Supplier<Store> store, Function<ReadView, T> derive) {
        this.store = store;
        this.derive = derive;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same store, not one like it
    public T get() {
        var now = store.get();
        long changes = now.settingChanges();
        var known = cached;
        if (known == null || known.store != now || known.changes != changes) {
            try (var view = now.openReadView()) {
                known = new Cached<>(now, changes, derive.apply(view));
            }
            cached = known;
        }
        return known.value;
    }

    /// Returns a setting as text; empty if it does not exist.
    public static String text(ReadView view, String name) {
        var value = view.setting(name);
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }
}
