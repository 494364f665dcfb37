package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.Types;

/// Casts between the string types, and length coercions.
public final class TextCasts {

    private TextCasts() {}

    public static void register(Builtins builtins) {
        builtins.many("varchar", (_, a) -> Texts.fitVarchar(text(a[0]), int4(a[1]), bool(a[2])))
                .many("bpchar", (_, a) -> padded(text(a[0]), int4(a[1]), bool(a[2])))
                .one("name_text", (_, a) -> a)
                .one("name_bpchar", (_, a) -> a)
                .one("text_name", (_, a) -> Texts.clip(text(a), Texts.NAME_BYTES))
                .one("bpchar_name", (_, a) -> name(text(a)))
                .one("char_text", (_, a) -> internalText(text(a)))
                .one("char_bpchar", (_, a) -> internalText(text(a)))
                .one("text_char", (_, a) -> internalChar(text(a)))
                .one("booltext", (_, a) -> bool(a) ? "true" : "false")
                .two("nameconcatoid", (_, a, b) -> withNumber(text(a), int8(b)));
    }

    private static String name(String padded) {
        return Texts.trimBlanks(Texts.clip(padded, Texts.NAME_BYTES));
    }

    private static String internalText(String value) {
        return Types.get(Oids.INTERNAL_CHAR).codec().format(value, Formats.DEFAULT);
    }

    private static Object internalChar(String text) {
        return Types.get(Oids.INTERNAL_CHAR).codec().parse(text, -1, Formats.DEFAULT);
    }

    /// Appends `_number` to a name, truncating the name so that the result fits an identifier.
    private static String withNumber(String name, long number) {
        var suffix = "_" + number;
        return Texts.clip(name, Texts.NAME_BYTES - suffix.length()) + suffix;
    }

    private static String padded(String text, int typmod, boolean isExplicit) {
        TextErrors.checkSize(typmod);
        return Texts.fitBpchar(text, typmod, isExplicit);
    }
}
