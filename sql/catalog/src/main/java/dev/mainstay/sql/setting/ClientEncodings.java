package dev.mainstay.sql.setting;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The supported values of `client_encoding`. The server encoding is always UTF8.
public final class ClientEncodings {

    private static final Map<String, String> CANONICAL = new HashMap<>();
    private static final Map<String, Charset> CHARSETS = new HashMap<>();

    static {
        add("UTF8", "UTF-8", "unicode");
        add("SQL_ASCII", "UTF-8");
        add("LATIN1", "ISO-8859-1", "iso88591");
        add("LATIN2", "ISO-8859-2", "iso88592");
        add("LATIN3", "ISO-8859-3", "iso88593");
        add("LATIN4", "ISO-8859-4", "iso88594");
        add("LATIN5", "ISO-8859-9", "iso88599");
        add("LATIN7", "ISO-8859-13", "iso885913");
        add("LATIN9", "ISO-8859-15", "iso885915");
        add("ISO_8859_5", "ISO-8859-5");
        add("ISO_8859_6", "ISO-8859-6");
        add("ISO_8859_7", "ISO-8859-7");
        add("ISO_8859_8", "ISO-8859-8");
        add("KOI8R", "KOI8-R", "koi8");
        add("KOI8U", "KOI8-U");
        for (int page = 1250; page <= 1258; page++) {
            add("WIN" + page, "windows-" + page, "windows" + page);
        }
        add("WIN866", "IBM866", "windows866", "alt");
        add("WIN874", "x-windows-874", "windows874");
        add("EUC_JP", "EUC-JP");
        add("SJIS", "windows-31j", "shiftjis", "mskanji", "win932", "windows932");
        add("EUC_KR", "EUC-KR");
        add("UHC", "x-windows-949", "win949", "windows949");
        add("EUC_CN", "GB2312");
        add("GBK", "GBK", "win936", "windows936");
        add("GB18030", "GB18030");
        add("BIG5", "Big5", "win950", "windows950");
    }

    private ClientEncodings() {}

    private static void add(String name, String charset, String... others) {
        if (!Charset.isSupported(charset)) {
            return;
        }
        CHARSETS.put(name, Charset.forName(charset));
        CANONICAL.put(clean(name), name);
        for (var other : others) {
            CANONICAL.put(other, name);
        }
    }

    /// Returns PostgreSQL's name for an encoding or one of its aliases, or null if it is unknown.
    public static @Nullable String canonical(String name) {
        return CANONICAL.get(clean(name));
    }

    public static Charset charset(String canonical) {
        return CHARSETS.getOrDefault(canonical, StandardCharsets.UTF_8);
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
