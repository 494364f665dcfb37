package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.StoredArray;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.UnreadValue;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Calls of the strict functions that need only the size or a part of their first argument. If that
/// is a column with an [UnreadValue], the rest of the value is not read.
final class PartialReads {

    private static final int CHARACTER_BYTES_MAX = 4;

    /// By the function's `prosrc`.
    private static final Map<String, Shortcut> SHORTCUTS =
            Map.ofEntries(
                    octets("textoctetlen", (value, _) -> value.octetLength()),
                    octets("byteaoctetlen", (value, _) -> value.octetLength()),
                    octets("texteq", (value, a) -> differs(value, a[1]) ? false : null),
                    octets("textne", (value, a) -> differs(value, a[1]) ? true : null),
                    octets("byteaeq", (value, a) -> differs(value, a[1]) ? false : null),
                    octets("byteane", (value, a) -> differs(value, a[1]) ? true : null),
                    octets("text_left", (value, a) -> clip(value, 1, (int) a[1], a)),
                    octets("text_substr", (value, a) -> clip(value, (int) a[1], (int) a[2], a)),
                    octets(
                            "text_starts_with",
                            (value, a) -> clip(value, 1, ((String) a[1]).length(), a)),
                    octets("bytea_substr", (value, a) -> slice(value, (int) a[1], (int) a[2])),
                    Map.entry("array_cardinality", PartialReads::cardinality),
                    Map.entry("array_dims", PartialReads::bounds),
                    Map.entry("array_ndims", PartialReads::bounds),
                    Map.entry("array_length", PartialReads::bounds),
                    Map.entry("array_lower", PartialReads::bounds),
                    Map.entry("array_upper", PartialReads::bounds));

    @FunctionalInterface
    private interface Shortcut {
        /// Returns the function's result, or null if the function must be called. It may then have
        /// replaced the first argument by a value with the same result.
        @Nullable Object apply(UnreadValue first, Object[] arguments);
    }

    private PartialReads() {}

    /// Limits a shortcut to values that are stored as their own bytes.
    private static Map.Entry<String, Shortcut> octets(String source, Shortcut shortcut) {
        return Map.entry(
                source, (value, a) -> value.octetLength() < 0 ? null : shortcut.apply(value, a));
    }

    /// Returns the evaluator of a call.
    ///
    /// @param usual the call, which reads whole values
    /// @param compile compiles the same call with other arguments
    static Evaluator of(
            String source,
            Evaluator[] arguments,
            Evaluator usual,
            Function<Evaluator[], Evaluator> compile) {
        var shortcut = SHORTCUTS.get(source);
        if (shortcut == null || !(arguments[0] instanceof ColumnEvaluator(int column))) {
            return usual;
        }
        return (left, right) -> {
            if (!(left[column] instanceof UnreadValue first)) {
                return usual.value(left, right);
            }
            var values = new Object[arguments.length];
            values[0] = first;
            for (int i = 1; i < values.length; i++) {
                var value = arguments[i].value(left, right);
                if (value == null) {
                    return null;
                }
                values[i] = value;
            }
            var result = shortcut.apply(first, values);
            return result != null ? result : compile.apply(constants(values)).value(left, right);
        };
    }

    private static Evaluator[] constants(Object[] values) {
        var constants = new Evaluator[values.length];
        for (int i = 0; i < values.length; i++) {
            constants[i] = new ConstantEvaluator(UnreadValue.resolve(values[i]));
        }
        return constants;
    }

    private static @Nullable Object cardinality(UnreadValue value, Object[] arguments) {
        var array = value.array(StoredArray.HEADER_BYTES_MAX);
        return array == null ? null : array.cardinality();
    }

    /// Replaces an array by its bounds.
    private static @Nullable Object bounds(UnreadValue value, Object[] arguments) {
        var array = value.array(StoredArray.HEADER_BYTES_MAX);
        arguments[0] = array == null ? value : array.bounds();
        return null;
    }

    private static boolean differs(UnreadValue value, Object other) {
        int length =
                other instanceof Bytes bytes ? bytes.length() : Texts.byteLength((String) other);
        return length != value.octetLength();
    }

    /// Replaces a text by a prefix that includes `count` characters from the position `start`.
    private static @Nullable Object clip(
            UnreadValue text, int start, int count, Object[] arguments) {
        long length = CHARACTER_BYTES_MAX * Math.max(0, start - 1L + count);
        if (count >= 0 && length < text.octetLength() && text.prefersSlices()) {
            // A character that is cut lies behind the wanted ones.
            var prefix = text.slice(0, (int) length);
            arguments[0] = CheckedText.decode(prefix, 0, prefix.length, StandardCharsets.UTF_8);
        }
        return null;
    }

    private static @Nullable Object slice(UnreadValue bytes, int start, int count) {
        if (count < 0 || !bytes.prefersSlices()) {
            return null;
        }
        int from = Math.clamp(start - 1L, 0, bytes.octetLength());
        int to = Math.clamp(start - 1L + count, from, bytes.octetLength());
        return Bytes.wrap(bytes.slice(from, to));
    }
}
