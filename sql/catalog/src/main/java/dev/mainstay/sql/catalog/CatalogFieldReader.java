package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.ByteSource;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads what a [CatalogFieldWriter] wrote. Past the end every field reads as its default (0,
/// false, empty), so an object that was stored before a field existed still decodes.
final class CatalogFieldReader {

    private final ByteSource bytes;

    CatalogFieldReader(ByteBuffer bytes) {
        this.bytes = new ByteSource(bytes);
    }

    private boolean isAtEnd() {
        return bytes.remaining() == 0;
    }

    long int64() {
        if (isAtEnd()) {
            return 0;
        }
        long value = bytes.varint();
        return (value >>> 1) ^ -(value & 1);
    }

    int number() {
        return (int) int64();
    }

    boolean flag() {
        return !isAtEnd() && bytes.flag();
    }

    char letter() {
        return isAtEnd() ? 0 : (char) bytes.int8();
    }

    String text() {
        return isAtEnd() ? "" : bytes.text();
    }

    /// Reads a text that many objects have.
    String name() {
        return SharedParts.of(text());
    }

    @Nullable String optional() {
        return flag() ? text() : null;
    }

    List<Integer> numbers() {
        var values = new ArrayList<Integer>();
        for (int left = count(); left > 0; left--) {
            values.add(number());
        }
        return List.copyOf(values);
    }

    Map<String, String> texts() {
        int count = count();
        if (count == 0) {
            return Map.of();
        }
        var values = new LinkedHashMap<String, String>();
        for (int left = count; left > 0; left--) {
            values.put(text(), text());
        }
        return java.util.Collections.unmodifiableMap(values);
    }

    <T> List<T> list(Function<CatalogFieldReader, T> read) {
        var values = new ArrayList<T>();
        for (int left = count(); left > 0; left--) {
            values.add(nested(read));
        }
        return List.copyOf(values);
    }

    /// Passes over a list, and returns an empty one.
    <T> List<T> skipList() {
        for (int left = count(); left > 0; left--) {
            bytes.skip(bytes.count(1));
        }
        return List.of();
    }

    <T> @Nullable T optional(Function<CatalogFieldReader, T> read) {
        return flag() ? nested(read) : null;
    }

    private int count() {
        return isAtEnd() ? 0 : bytes.count(1);
    }

    private <T> T nested(Function<CatalogFieldReader, T> read) {
        return read.apply(new CatalogFieldReader(ByteBuffer.wrap(bytes.blob())));
    }
}
