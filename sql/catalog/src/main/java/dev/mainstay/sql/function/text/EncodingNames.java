package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Encodings;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// PostgreSQL's encoding ids, which appear in the catalogs and which clients ask for.
final class EncodingNames {

    private static final List<String> NAMES =
            List.of(
                    "SQL_ASCII",
                    "EUC_JP",
                    "EUC_CN",
                    "EUC_KR",
                    "EUC_TW",
                    "EUC_JIS_2004",
                    "UTF8",
                    "MULE_INTERNAL",
                    "LATIN1",
                    "LATIN2",
                    "LATIN3",
                    "LATIN4",
                    "LATIN5",
                    "LATIN6",
                    "LATIN7",
                    "LATIN8",
                    "LATIN9",
                    "LATIN10",
                    "WIN1256",
                    "WIN1258",
                    "WIN866",
                    "WIN874",
                    "KOI8R",
                    "WIN1251",
                    "WIN1252",
                    "ISO_8859_5",
                    "ISO_8859_6",
                    "ISO_8859_7",
                    "ISO_8859_8",
                    "WIN1250",
                    "WIN1253",
                    "WIN1254",
                    "WIN1255",
                    "WIN1257",
                    "KOI8U",
                    "SJIS",
                    "BIG5",
                    "GBK",
                    "UHC",
                    "GB18030",
                    "JOHAB",
                    "SHIFT_JIS_2004");

    private EncodingNames() {}

    static void register(Builtins builtins) {
        builtins.one("PG_encoding_to_char", (_, a) -> name(int4(a)))
                .one("PG_char_to_encoding", (_, a) -> number(text(a)))
                .one("pg_encoding_max_length_sql", (_, a) -> maxLength(int4(a)));
    }

    private static String name(int number) {
        return number >= 0 && number < NAMES.size() ? NAMES.get(number) : "";
    }

    private static int number(String name) {
        var wanted = plain(Objects.requireNonNullElse(Encodings.canonical(name), name));
        for (int i = 0; i < NAMES.size(); i++) {
            if (plain(NAMES.get(i)).equals(wanted)) {
                return i;
            }
        }
        return -1;
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "").replace(" ", "");
    }

    private static Object maxLength(int number) {
        return switch (name(number)) {
            case "UTF8", "EUC_TW", "MULE_INTERNAL", "GB18030" -> 4;
            case "EUC_JP", "EUC_CN", "EUC_KR", "EUC_JIS_2004", "JOHAB" -> 3;
            case "SJIS", "BIG5", "GBK", "UHC", "SHIFT_JIS_2004" -> 2;
            default -> 1;
        };
    }
}
