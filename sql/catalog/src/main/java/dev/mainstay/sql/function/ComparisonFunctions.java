package dev.mainstay.sql.function;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.integer;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.RecordCodec;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives the six comparison operators and the btree support function of each type from the type's
/// ordering.
public final class ComparisonFunctions {

    /// Compares like a `Comparator`: negative, zero or positive.
    @FunctionalInterface
    public interface Order {
        int compare(Object a, Object b);
    }

    private ComparisonFunctions() {}

    static void register(Builtins builtins) {
        registerNumbers(builtins);
        registerTexts(builtins);
        addAll(builtins, "bool", "btboolcmp", Oids.BOOL);
        addAll(builtins, "bytea", "byteacmp", Oids.BYTEA);
        addAll(builtins, "bit", "bitcmp", Oids.BIT);
        addAll(builtins, "uuid_", "uuid_cmp", Oids.UUID);
        addAll(builtins, "cash_", "cash_cmp", Oids.MONEY);
        addAll(builtins, "oid", "btoidcmp", Oids.OID);
        addAll(builtins, "oidvector", "btoidvectorcmp", Oids.OIDVECTOR);
        addAll(builtins, "pg_lsn_", "pg_lsn_cmp", Oids.PG_LSN);
        addAll(builtins, "xid8", "xid8cmp", Oids.XID8);
        addAll(builtins, "tid", "bttidcmp", Oids.TID);
        addAll(builtins, "array_", "btarraycmp", Oids.INT4_ARRAY);
        addAll(builtins, "record_", "btrecordcmp", Oids.RECORD);
        add(builtins, "enum_", "", "enum_cmp", ComparisonFunctions::enums);
        addExtremes(builtins, "oid", Types.get(Oids.OID).codec()::compare);
        addExtremes(builtins, "tid", Types.get(Oids.TID).codec()::compare);
        for (var type : new String[] {"xid", "cid"}) {
            builtins.two(type + "eq", (_, a, b) -> int8(a) == unsigned(b))
                    .two(type + "neq", (_, a, b) -> int8(a) != unsigned(b));
        }
        add(builtins, "record_image_", "", "btrecordimagecmp", ComparisonFunctions::compareImages);
        builtins.two("booland_statefunc", (_, a, b) -> bool(a) && bool(b))
                .two("boolor_statefunc", (_, a, b) -> bool(a) || bool(b));
    }

    /// An xid may be compared with an int4 too.
    private static long unsigned(@Nullable Object value) {
        return integer(value) & 0xFFFF_FFFFL;
    }

    /// Compares two rows by the stored forms of their fields. `1.0` and `1.00` are equal, but their
    /// images differ.
    private static int compareImages(@Nullable Object a, @Nullable Object b) {
        return RecordCodec.compareFields(
                StrictArguments.row(a),
                StrictArguments.row(b),
                (type, _, x, y) ->
                        Arrays.compareUnsigned(type.codec().store(x), type.codec().store(y)));
    }

    private static void addExtremes(Builtins builtins, String type, Order order) {
        builtins.two(type + "larger", (_, a, b) -> order(order, a, b) > 0 ? a : b)
                .two(type + "smaller", (_, a, b) -> order(order, a, b) < 0 ? a : b);
    }

    private static int enums(Object a, Object b) {
        return ((EnumValue) a).compareTo((EnumValue) b);
    }

    private static void registerNumbers(Builtins builtins) {
        registerInt4(builtins);
        registerInt8(builtins);
        Order integers = (a, b) -> Long.compare(((Number) a).longValue(), ((Number) b).longValue());
        for (var pair : new String[] {"2", "24", "28", "42", "48", "82", "84"}) {
            add(builtins, "int" + pair, "", "btint" + pair + "cmp", integers);
        }
        Codec floats = Types.get(Oids.FLOAT8).codec();
        Order mixed =
                (a, b) -> floats.compare(((Number) a).doubleValue(), ((Number) b).doubleValue());
        for (var pair : new String[] {"4", "48", "84"}) {
            add(builtins, "float" + pair, "", "btfloat" + pair + "cmp", mixed);
        }
        addAll(builtins, "float8", "btfloat8cmp", Oids.FLOAT8);
        addAll(builtins, "numeric_", "numeric_cmp", Oids.NUMERIC);
    }

    /// The int4 and int8 operators are written out, because filters spend most of their time in
    /// them.
    private static void registerInt4(Builtins builtins) {
        builtins.two("int4eq", (_, a, b) -> int4(a) == int4(b))
                .two("int4ne", (_, a, b) -> int4(a) != int4(b))
                .two("int4lt", (_, a, b) -> int4(a) < int4(b))
                .two("int4le", (_, a, b) -> int4(a) <= int4(b))
                .two("int4gt", (_, a, b) -> int4(a) > int4(b))
                .two("int4ge", (_, a, b) -> int4(a) >= int4(b))
                .two("btint4cmp", (_, a, b) -> Integer.compare(int4(a), int4(b)));
    }

    private static void registerInt8(Builtins builtins) {
        builtins.two("int8eq", (_, a, b) -> int8(a) == int8(b))
                .two("int8ne", (_, a, b) -> int8(a) != int8(b))
                .two("int8lt", (_, a, b) -> int8(a) < int8(b))
                .two("int8le", (_, a, b) -> int8(a) <= int8(b))
                .two("int8gt", (_, a, b) -> int8(a) > int8(b))
                .two("int8ge", (_, a, b) -> int8(a) >= int8(b))
                .two("btint8cmp", (_, a, b) -> Long.compare(int8(a), int8(b)));
    }

    private static void registerTexts(Builtins builtins) {
        Order texts = (a, b) -> Texts.compare((String) a, (String) b);
        builtins.two("texteq", (_, a, b) -> text(a).equals(text(b)))
                .two("textne", (_, a, b) -> !text(a).equals(text(b)));
        inequality(builtins, "text_", "", texts);
        inequality(builtins, "text_pattern_", "", texts);
        compare(builtins, "bttextcmp", texts);
        compare(builtins, "bttext_pattern_cmp", texts);
        add(builtins, "name", "", "btnamecmp", texts);
        add(builtins, "name", "text", "btnametextcmp", texts);
        add(builtins, "text", "name", "bttextnamecmp", texts);
        add(builtins, "char", "", "btcharcmp", texts);

        Order padded = Types.get(Oids.BPCHAR).codec()::compare;
        add(builtins, "bpchar", "", "bpcharcmp", padded);
        inequality(builtins, "bpchar_pattern_", "", padded);
        compare(builtins, "btbpchar_pattern_cmp", padded);
    }

    private static void addAll(Builtins builtins, String prefix, String support, int type) {
        add(builtins, prefix, "", support, Types.get(type).codec()::compare);
    }

    /// Registers the six operators, named `before + "eq" + after` and so on, and the support
    /// function.
    public static void add(
            Builtins builtins, String before, String after, String support, Order order) {
        equality(builtins, before, after, order);
        inequality(builtins, before, after, order);
        compare(builtins, support, order);
    }

    private static void equality(Builtins builtins, String before, String after, Order order) {
        builtins.two(before + "eq" + after, (_, a, b) -> order(order, a, b) == 0)
                .two(before + "ne" + after, (_, a, b) -> order(order, a, b) != 0);
    }

    private static void inequality(Builtins builtins, String before, String after, Order order) {
        builtins.two(before + "lt" + after, (_, a, b) -> order(order, a, b) < 0)
                .two(before + "le" + after, (_, a, b) -> order(order, a, b) <= 0)
                .two(before + "gt" + after, (_, a, b) -> order(order, a, b) > 0)
                .two(before + "ge" + after, (_, a, b) -> order(order, a, b) >= 0);
    }

    private static void compare(Builtins builtins, String support, Order order) {
        builtins.two(support, (_, a, b) -> Integer.signum(order(order, a, b)));
    }

    private static int order(Order order, @Nullable Object a, @Nullable Object b) {
        return order.compare(Objects.requireNonNull(a), Objects.requireNonNull(b));
    }
}
