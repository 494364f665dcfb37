package dev.mainstay.client;

import com.google.protobuf.ByteString;
import java.util.Objects;

/// A single key, or a half-open range of keys. Create one with [#key], [#prefix], [#between] or
/// [#all].
///
/// @param from the first key
/// @param end the exclusive end. As in etcd, an empty end selects only the key `from`, and a single
///   zero byte means no upper limit
public record KeyRange(Bytes from, Bytes end) {

    private static final Bytes ZERO = Bytes.of(new byte[1]);

    public KeyRange {
        Objects.requireNonNull(from);
        Objects.requireNonNull(end);
        if (from.isEmpty()) {
            throw new IllegalArgumentException("a key has at least one byte");
        }
    }

    public static KeyRange key(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    public static KeyRange key(String key) {
        return key(Bytes.of(key));
    }

    /// Selects all keys that begin with `prefix`. The empty prefix selects all keys.
    public static KeyRange prefix(Bytes prefix) {
        var end = prefix.toArray();
        int last = end.length - 1;
        while (last >= 0 && end[last] == (byte) 0xff) {
            last--;
        }
        if (prefix.isEmpty()) {
            return all();
        }
        if (last < 0) {
            return from(prefix);
        }
        end[last]++;
        return new KeyRange(prefix, Bytes.of(ByteString.copyFrom(end, 0, last + 1)));
    }

    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.of(prefix));
    }

    /// Selects `from` and every key after it.
    public static KeyRange from(Bytes from) {
        return new KeyRange(from, ZERO);
    }

    /// Selects the keys from `from`, inclusive, to `end`, exclusive. The range is empty unless
    /// `end` is after `from`.
    public static KeyRange between(Bytes from, Bytes end) {
        if (end.isEmpty()) {
            throw new IllegalArgumentException("an end has at least one byte");
        }
        return new KeyRange(from, end);
    }

    public static KeyRange all() {
        return new KeyRange(ZERO, ZERO);
    }

    public boolean isSingleKey() {
        return end.isEmpty();
    }
}
