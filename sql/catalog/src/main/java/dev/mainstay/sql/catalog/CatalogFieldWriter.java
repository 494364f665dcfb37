package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.ByteSink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes an object's fields one after the other, without names. New fields come last, after
/// [#section]. A nested object is preceded by its length, so that it can grow too.
final class CatalogFieldWriter {

    private final ByteSink bytes = new ByteSink(64);

    /// The offsets at which the sections begin.
    private final List<Integer> sections = new ArrayList<>();

    /// Every default (0, false, empty, null) is written as a zero byte, and no other value is.
    /// Sections at the end that hold only defaults are left out, so an object that uses no new
    /// feature has the bytes that older builds write.
    byte[] toByteArray() {
        var all = bytes.toByteArray();
        int length = all.length;
        for (int offset : sections.reversed()) {
            if (IntStream.range(offset, length).allMatch(at -> all[at] == 0)) {
                length = offset;
            }
        }
        return length == all.length ? all : Arrays.copyOf(all, length);
    }

    /// Begins the fields that a later release has added.
    CatalogFieldWriter section() {
        sections.add(bytes.size());
        return this;
    }

    /// Writes a zigzag varint.
    CatalogFieldWriter number(long value) {
        bytes.varint((value << 1) ^ (value >> 63));
        return this;
    }

    CatalogFieldWriter flag(boolean value) {
        bytes.int8(value ? 1 : 0);
        return this;
    }

    CatalogFieldWriter letter(char value) {
        bytes.int8(value);
        return this;
    }

    CatalogFieldWriter text(String value) {
        bytes.text(value);
        return this;
    }

    CatalogFieldWriter optional(@Nullable String value) {
        flag(value != null);
        return value == null ? this : text(value);
    }

    CatalogFieldWriter numbers(Collection<Integer> values) {
        bytes.varint(values.size());
        values.forEach(this::number);
        return this;
    }

    /// Writes a map in key order, so that equal maps have equal bytes.
    CatalogFieldWriter texts(Map<String, String> values) {
        return orderedTexts(new TreeMap<>(values));
    }

    /// Writes a map in its own order, which the reader keeps.
    CatalogFieldWriter orderedTexts(Map<String, String> values) {
        bytes.varint(values.size());
        values.forEach((key, value) -> text(key).text(value));
        return this;
    }

    <T> CatalogFieldWriter list(Collection<T> values, BiConsumer<CatalogFieldWriter, T> write) {
        bytes.varint(values.size());
        for (var value : values) {
            nested(value, write);
        }
        return this;
    }

    <T> CatalogFieldWriter optional(@Nullable T value, BiConsumer<CatalogFieldWriter, T> write) {
        flag(value != null);
        return value == null ? this : nested(value, write);
    }

    private <T> CatalogFieldWriter nested(T value, BiConsumer<CatalogFieldWriter, T> write) {
        var inner = new CatalogFieldWriter();
        write.accept(inner, value);
        bytes.blob(inner.toByteArray());
        return this;
    }
}
