package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.SubstringSearch;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.ValueLimit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions that join values into one text, and that split a text.
public final class ConcatFunctions {

    /// The minimum memory, in bytes, that a string takes in a list.
    private static final int ELEMENT = 56;

    private ConcatFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("text_concat", (call, a) -> join(call, "", a, 0))
                .many(
                        "text_concat_ws",
                        (call, a) -> a[0] == null ? null : join(call, text(a[0]), a, 1))
                .two("#2003", (call, a, b) -> text(a) + asText(call, 1, b))
                .two("#2004", (call, a, b) -> asText(call, 0, a) + text(b))
                .two("array_to_text", (call, a, b) -> join(call, array(a), text(b), null))
                .many(
                        "array_to_text_null",
                        (call, a) ->
                                a[0] == null || a[1] == null
                                        ? null
                                        : join(call, array(a[0]), text(a[1]), (String) a[2]));
        registerSplits(builtins);
    }

    private static String asText(CallSite call, int argument, @Nullable Object value) {
        return call.toText(call.argumentType(argument), Objects.requireNonNull(value));
    }

    /// Joins the arguments from index `first` on, skipping nulls. In a VARIADIC call, joins the
    /// array's elements instead.
    private static @Nullable String join(
            CallSite call, String separator, @Nullable Object[] values, int first) {
        if (call.isVariadic()) {
            var array = (PgArray) values[first];
            return array == null ? null : join(call, array, separator, null);
        }
        var parts = new CheckedList<String>(values.length);
        long length = 0;
        for (int i = first; i < values.length; i++) {
            var value = values[i];
            if (value != null) {
                parts.add(call.format(call.argumentType(i), value));
                length += separator.length() + parts.getLast().length();
            }
        }
        ValueLimit.check(length);
        return String.join(separator, parts);
    }

    private static String join(
            CallSite call, PgArray array, String separator, @Nullable String forNull) {
        var text = new StringBuilder();
        boolean isFirst = true;
        for (var element : array.elements()) {
            var part = element == null ? forNull : call.format(array.elementType(), element);
            if (part != null) {
                ValueLimit.check((long) text.length() + separator.length() + part.length());
                text.append(isFirst ? "" : separator).append(part);
                isFirst = false;
            }
        }
        return text.toString();
    }

    private static void registerSplits(Builtins builtins) {
        for (var suffix : new String[] {"", "_null"}) {
            builtins.many("text_to_array" + suffix, (_, a) -> splitToArray(a))
                    .rows("text_to_table" + suffix, (_, a) -> split(a).iterator());
        }
    }

    private static @Nullable PgArray splitToArray(@Nullable Object[] arguments) {
        return arguments[0] == null
                ? null
                : PgArray.of(Types.get(Oids.TEXT), split(arguments).toArray());
    }

    /// Splits a text at a delimiter, or into characters if the delimiter is null. Fields equal to
    /// the third argument become NULL.
    private static List<@Nullable Object> split(@Nullable Object[] arguments) {
        var text = (String) arguments[0];
        var parts = new CheckedList<@Nullable Object>();
        if (text == null || text.isEmpty()) {
            return parts;
        }
        var forNull = arguments.length > 2 ? (String) arguments[2] : null;
        var delimiter = (String) arguments[1];
        if (delimiter == null) {
            for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
                add(parts, text.substring(i, text.offsetByCodePoints(i, 1)), forNull);
            }
            return parts;
        }
        int start = 0;
        while (!delimiter.isEmpty()) {
            int end = SubstringSearch.indexOf(text, delimiter, start);
            if (end < 0) {
                break;
            }
            add(parts, text.substring(start, end), forNull);
            start = end + delimiter.length();
        }
        add(parts, text.substring(start), forNull);
        return parts;
    }

    private static void add(List<@Nullable Object> parts, String part, @Nullable String forNull) {
        ValueLimit.check(ELEMENT * (long) parts.size());
        parts.add(part.equals(forNull) ? null : part);
    }
}
