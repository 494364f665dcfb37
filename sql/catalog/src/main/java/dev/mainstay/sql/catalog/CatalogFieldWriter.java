package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes an object's fields one after the other, without names. New fields come last, after
/// [#since]. A nested object is preceded by its length, so that it can grow too.
final class CatalogFieldWriter {

    private final ByteSink bytes = new ByteSink(64);

    /// Receives each feature that the object uses, and throws if the feature must not be stored.
    private final Consumer<Feature> gate;

    private final List<Section> sections = new ArrayList<>();

    /// The fields from `offset` up to the next section came with `feature`.
    private record Section(Feature feature, int offset) {}

    CatalogFieldWriter(Consumer<Feature> gate) {
        this.gate = gate;
    }

    /// Every default (0, false, empty, null) is written as a zero byte, and no other value is.
    /// Sections at the end that hold only defaults are left out, so an object that uses no new
    /// feature has the bytes that older builds write.
    byte[] toByteArray() {
        var all = bytes.toByteArray();
        int length = all.length;
        int end = all.length;
        for (var section : sections.reversed()) {
            if (IntStream.range(section.offset, end).anyMatch(at -> all[at] != 0)) {
                gate.accept(section.feature);
            } else if (length == end) {
                length = section.offset;
            }
            end = section.offset;
        }
        return length == all.length ? all : Arrays.copyOf(all, length);
    }

    /// Declares that the following fields of this object came with a feature. Until the cluster
    /// allows the feature, the object can be stored only if these fields have their defaults.
    CatalogFieldWriter since(Feature feature) {
        sections.add(new Section(feature, bytes.size()));
        return this;
    }

    /// Declares that an older field holds a value which came with a feature, such as a new kind.
    CatalogFieldWriter uses(Feature feature, boolean isUsed) {
        if (isUsed) {
            gate.accept(feature);
        }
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
        var inner = new CatalogFieldWriter(gate);
        write.accept(inner, value);
        bytes.blob(inner.toByteArray());
        return this;
    }
}
