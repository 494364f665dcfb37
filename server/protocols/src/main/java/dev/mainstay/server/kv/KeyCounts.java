package dev.mainstay.server.kv;

import com.google.common.cache.CacheBuilder;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Caches the key counts of recently counted ranges, because counting reads all keys and values.
/// Some clients count the same large ranges every minute, and each page of a paged read reports how
/// many keys remain. Thread-safe.
final class KeyCounts {

    private static final int KEPT_MAX = 256;
    private static final int KEY_BYTES_MAX = 1 << 10;

    /// Scanning the changes of one revision costs as much as counting this many keys.
    private static final int KEYS_PER_REVISION = 4;

    private record Counted(long revision, long keys) {}

    private record Rest(KeyRange range, long revision) {}

    /// The last count of each range, with its revision. Guarded by `this`, as is the next field.
    private final Map<KeyRange, Counted> newest = kept();

    /// The number of keys that remain after a page, at the page's revision.
    private final Map<Rest, Long> rests = kept();

    /// Returns the number of keys in a range at a revision.
    long count(ReadView view, KeyRange range, long revision) {
        Long rest;
        Counted before;
        synchronized (this) {
            rest = rests.get(new Rest(range, revision));
            before = newest.get(range);
        }
        if (rest != null) {
            return rest;
        }
        if (revision != view.position().revision()) {
            return view.count(range, revision);
        }
        long keys =
                before != null && isNear(before, view)
                        ? before.keys + view.growth(range, before.revision)
                        : view.count(range, revision);
        if (isSmall(range)) {
            synchronized (this) {
                newest.put(range, new Counted(revision, keys));
            }
        }
        return keys;
    }

    private static boolean isNear(Counted before, ReadView view) {
        long since = view.position().revision() - before.revision;
        return before.revision >= view.kvFloor()
                && since >= 0
                && since * KEYS_PER_REVISION <= before.keys;
    }

    /// Caches the count of the range that remains after a page.
    void keepRest(KeyRange range, long revision, long count) {
        if (isSmall(range)) {
            synchronized (this) {
                rests.put(new Rest(range, revision), count);
            }
        }
    }

    private static boolean isSmall(KeyRange range) {
        return isSmall(range.from()) && isSmall(range.to());
    }

    private static boolean isSmall(@Nullable Key key) {
        return key == null || key.length() <= KEY_BYTES_MAX;
    }

    private static <K, V> Map<K, V> kept() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumSize(KEPT_MAX)
                .<K, V>build()
                .asMap();
    }
}
