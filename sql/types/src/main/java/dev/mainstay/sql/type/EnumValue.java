package dev.mainstay.sql.type;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A value of an enum type. It sorts by `order` and then by `fraction`. Neither ever changes,
/// because index keys and running statements hold them.
///
/// @param fraction binary digits that end with 1; empty unless the label was added where no `float`
///   was left between its neighbours
/// @param formerLabels the labels that mean this value in stored data: see [EnumCodec#load]
public record EnumValue(
        int oid, float order, String fraction, String label, List<String> formerLabels)
        implements Comparable<EnumValue> {

    public EnumValue(int oid, float order, String label) {
        this(oid, order, "", label, List.of());
    }

    /// Creates a label that sorts between two neighbours. Null stands for an end of the list.
    public static EnumValue between(
            @Nullable EnumValue before, @Nullable EnumValue after, int oid, String label) {
        if (after == null) {
            return new EnumValue(oid, before == null ? 1 : before.order + 1, label);
        }
        if (before == null) {
            return new EnumValue(oid, after.order - 1, label);
        }
        float middle = (before.order + after.order) / 2;
        if (middle > before.order && middle < after.order) {
            return new EnumValue(oid, middle, label);
        }
        var fraction =
                before.order == after.order && after.fraction.startsWith(before.fraction)
                        ? after.fraction.substring(0, after.fraction.length() - 1) + "01"
                        : before.fraction + "1";
        return new EnumValue(oid, before.order, fraction, label, List.of());
    }

    public EnumValue renamed(String name) {
        return new EnumValue(oid, order, fraction, name, formerLabels);
    }

    /// Returns this value with its current label among the former labels.
    public EnumValue keepingLabel() {
        var kept = Stream.concat(formerLabels.stream(), Stream.of(label)).toList();
        return new EnumValue(oid, order, fraction, label, kept);
    }

    @Override
    public int compareTo(EnumValue other) {
        int byOrder = Float.compare(order, other.order);
        return byOrder != 0 ? byOrder : fraction.compareTo(other.fraction);
    }
}
