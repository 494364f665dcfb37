package dev.mainstay.sql.function.array;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.PgArray;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions that return the labels of an enum type. Only the argument's type selects the enum, so
/// its value may be null.
public final class EnumFunctions {

    private EnumFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("enum_first", (call, _) -> labels(call).getFirst())
                .one("enum_last", (call, _) -> labels(call).getLast())
                .one("enum_range_all", (call, _) -> range(call, null, null))
                .two("enum_range_bounds", (call, a, b) -> range(call, (EnumValue) a, (EnumValue) b))
                .two("enum_larger", (_, a, b) -> compare(a, b) > 0 ? a : b)
                .two("enum_smaller", (_, a, b) -> compare(a, b) < 0 ? a : b);
    }

    private static int compare(@Nullable Object a, @Nullable Object b) {
        return ((EnumValue) Objects.requireNonNull(a))
                .compareTo((EnumValue) Objects.requireNonNull(b));
    }

    private static List<EnumValue> labels(CallSite call) {
        var type = call.argumentType(0);
        var labels = call.env().catalog().labels(type.oid());
        if (labels.isEmpty()) {
            throw SqlErrors.wrongState("enum " + type.name() + " contains no values");
        }
        return labels;
    }

    private static PgArray range(CallSite call, @Nullable EnumValue from, @Nullable EnumValue to) {
        var found =
                labels(call).stream()
                        .filter(label -> from == null || label.compareTo(from) >= 0)
                        .filter(label -> to == null || label.compareTo(to) <= 0)
                        .toArray();
        return PgArray.of(((ArrayCodec) call.resultType().codec()).element(), found);
    }
}
