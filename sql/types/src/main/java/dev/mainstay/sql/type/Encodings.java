package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The supported encodings by name, for `client_encoding`, COPY and `convert`.
public final class Encodings {

    // Where PostgreSQL's tables differ from the JDK's, in the notation of CharacterMap. The code
    // point ffffffff means none.
    private static final String EUC_JP =
            """
            a1bd=2015 a1c2=2225 a1dd=ff0d a1c1=ff5e a1f1=ffe0 a1f2=ffe1 a2cc=ffe2 ade2=2116
            8fa2c3<a6 8fa2c3=ffe4 8fa2b7=ffffffff
            """;
    private static final String SJIS =
            """
            5c<a5 7e<203e 8191<a2 8192<a3 81ca<ac 8161<2016 817c<2212 8160<301c fa58=3231
            fa59=2116 fa5a=2121 fa4a=2160 fa4b=2161 fa4c=2162 fa4d=2163 fa4e=2164 fa4f=2165
            fa50=2166 fa51=2167 fa52=2168 fa53=2169
            """;
    private static final String GB18030 =
            """
            8135f437=1e3f 82359037=9fb4 82359038=9fb5 82359039=9fb6 82359130=9fb7 82359131=9fb8
            82359132=9fb9 82359133=9fba 82359134=9fbb a6d9=e78d a6da=e78e a6db=e78f a6dc=e790
            a6dd=e791 a6de=e792 a6df=e793 a6ec=e794 a6ed=e795 a6f3=e796 a8bc=e7c7 fe59=e81e
            fe61=e826 fe66=e82b fe67=e82c fe6d=e832 fe7e=e843 fe90=e854 fea0=e864 84318236=fe10
            84318237=fe11 84318238=fe12 84318239=fe13 84318330=fe14 84318331=fe15 84318332=fe16
            84318333=fe17 84318334=fe18 84318335=fe19
            """;

    private static final Set<String> MISSING =
            Set.of(
                    "latin6",
                    "iso885910",
                    "latin8",
                    "iso885914",
                    "euctw",
                    "eucjis2004",
                    "shiftjis2004",
                    "johab",
                    "muleinternal");

    private static final Map<String, String> CANONICAL = new HashMap<>();
    private static final Map<String, String> CHARSETS = new HashMap<>();
    private static final Map<String, Encoding> LOADED = new ConcurrentHashMap<>();

    static {
        add("UTF8", "UTF-8", "unicode");
        add("SQL_ASCII", "US-ASCII");
        add("LATIN1", "ISO-8859-1", "iso88591");
        add("LATIN2", "ISO-8859-2", "iso88592");
        add("LATIN3", "ISO-8859-3", "iso88593");
        add("LATIN4", "ISO-8859-4", "iso88594");
        add("LATIN5", "ISO-8859-9", "iso88599");
        add("LATIN7", "ISO-8859-13", "iso885913");
        add("LATIN9", "ISO-8859-15", "iso885915");
        add("LATIN10", "ISO-8859-16", "iso885916");
        add("ISO_8859_5", "ISO-8859-5");
        add("ISO_8859_6", "ISO-8859-6");
        add("ISO_8859_7", "ISO-8859-7");
        add("ISO_8859_8", "ISO-8859-8");
        add("KOI8R", "KOI8-R", "koi8");
        add("KOI8U", "KOI8-U");
        for (int page = 1250; page <= 1258; page++) {
            add("WIN" + page, "windows-" + page, "windows" + page);
        }
        add("WIN1251", "windows-1251", "win");
        add("WIN1258", "windows-1258", "abc", "tcvn", "tcvn5712", "vscii");
        add("WIN866", "IBM866", "windows866", "alt");
        add("WIN874", "x-windows-874", "windows874");
        add("EUC_JP", "x-eucJP-Open");
        add("SJIS", "windows-31j", "shiftjis", "mskanji", "win932", "windows932");
        add("EUC_KR", "EUC-KR");
        add("UHC", "x-windows-949", "win949", "windows949");
        add("EUC_CN", "GB2312");
        add("GBK", "x-mswin-936", "win936", "windows936");
        add("GB18030", "GB18030");
        add("BIG5", "Big5", "win950", "windows950");
    }

    private Encodings() {}

    private static void add(String name, String charset, String... aliases) {
        CHARSETS.put(name, charset);
        CANONICAL.put(clean(name), name);
        for (var alias : aliases) {
            CANONICAL.put(alias, name);
        }
    }

    /// Returns PostgreSQL's name for an encoding or one of its aliases, or null if it is unknown.
    public static @Nullable String canonical(String name) {
        return CANONICAL.get(clean(name));
    }

    /// Like [#canonical], but throws 0A000 for an encoding that only PostgreSQL has.
    public static @Nullable String supported(String name) {
        if (MISSING.contains(clean(name))) {
            throw SqlException.unsupported("encoding \"" + name + "\"");
        }
        return canonical(name);
    }

    /// Returns the encoding of a canonical name. SQL_ASCII means no conversion, and so is UTF8.
    public static Encoding named(String canonical) {
        return canonical.equals("UTF8") || canonical.equals("SQL_ASCII")
                ? Encoding.UTF8
                : LOADED.computeIfAbsent(canonical, Encodings::load);
    }

    /// Returns SQL_ASCII as an encoding in which each byte but zero is a well-formed character.
    public static Encoding uninterpreted() {
        return LOADED.computeIfAbsent("SQL_ASCII", Encodings::load);
    }

    private static Encoding load(String name) {
        return switch (name) {
            case "EUC_JP" -> load(name, ByteLayout.EUC_JP, EUC_JP);
            case "EUC_KR", "EUC_CN" -> load(name, ByteLayout.EUC, "");
            case "SJIS" -> load(name, ByteLayout.SJIS, SJIS);
            case "UHC" -> load(name, ByteLayout.DOUBLE, "a2e8=327e");
            case "GBK", "BIG5" -> load(name, ByteLayout.DOUBLE, "");
            case "GB18030" -> load(name, ByteLayout.GB18030, GB18030);
            default -> load(name, ByteLayout.SINGLE, "");
        };
    }

    private static Encoding load(String name, ByteLayout layout, String corrections) {
        var charset = Objects.requireNonNull(CHARSETS.get(name), name);
        return new Encoding(name, layout, new CharacterMap(charset, corrections));
    }

    private static String clean(String name) {
        var clean = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            if (Character.isLetterOrDigit(name.charAt(i))) {
                clean.append(name.charAt(i));
            }
        }
        return clean.toString().toLowerCase(Locale.ROOT);
    }
}
