package dev.mainstay.sql.catalog;

import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The collations of `pg_catalog`: those that sort by code points, and for each of ICU's locales
/// one named like `de-AT-x-icu` and three named like `de_AT`, `de_AT.utf8` and `de_AT.UTF-8`.
///
/// Columns store these oids. So a locale keeps its number in the seed `icu_locales`, and a new
/// locale is added at the end.
public final class PredefinedCollations {

    static final int FIRST_LOCALE_OID = 1_990_000_000;

    private static final List<String> LIBC_SUFFIXES = List.of("", ".utf8", ".UTF-8");
    private static final Pattern LANGUAGE_AND_COUNTRY = Pattern.compile("[a-z]{2,3}-[A-Z]{2}");

    private static final PredefinedCollations BASIC = basic();

    /// Loaded only when a locale is asked for.
    private static final class Locales {
        static final PredefinedCollations ALL = ofLocales();
    }

    private final Map<Integer, Collation> byOid = new java.util.LinkedHashMap<>();
    private final Map<String, Collation> byName = new HashMap<>();

    private PredefinedCollations() {}

    private static PredefinedCollations basic() {
        var found = new PredefinedCollations();
        for (var row : Seed.of("pg_collation").rows()) {
            found.add(
                    row.oid("oid"),
                    row.text("collname"),
                    row.letter("collprovider"),
                    Integer.parseInt(row.text("collencoding")),
                    Objects.requireNonNullElse(row.optional("collcollate"), ""),
                    row.letter("collprovider") == Collation.BUILTIN
                            ? BuiltinLocales.VERSION
                            : null);
        }
        return found;
    }

    private static PredefinedCollations ofLocales() {
        var found = new PredefinedCollations();
        for (var row : Seed.of("icu_locales").rows()) {
            int oid = FIRST_LOCALE_OID + row.oid("number") * (1 + LIBC_SUFFIXES.size());
            var tag = row.text("tag");
            var version = row.text("version");
            found.add(oid, tag + "-x-icu", Collation.ICU, -1, tag, version);
            if (tag.equals("und")) {
                found.add(Collation.UNICODE, "unicode", Collation.ICU, -1, tag, version);
            }
            if (LANGUAGE_AND_COUNTRY.matcher(tag).matches()) {
                for (var suffix : LIBC_SUFFIXES) {
                    var name = tag.replace('-', '_') + suffix;
                    var locale = suffix.isEmpty() ? name + ".utf8" : name;
                    found.add(++oid, name, Collation.LIBC, Collation.UTF8, locale, version);
                }
            }
        }
        return found;
    }

    private void add(
            int oid,
            String name,
            char provider,
            int encoding,
            String locale,
            @Nullable String version) {
        var collation =
                new Collation(
                        oid,
                        BuiltInObjects.PG_CATALOG,
                        name,
                        BuiltInObjects.SUPERUSER,
                        provider,
                        true,
                        encoding,
                        locale,
                        provider == Collation.LIBC ? locale : "",
                        version);
        byOid.put(oid, collation);
        byName.put(name, collation);
    }

    static @Nullable Collation of(int oid) {
        return (oid < FIRST_LOCALE_OID && oid != Collation.UNICODE ? BASIC : Locales.ALL)
                .byOid.get(oid);
    }

    static @Nullable Collation named(String name) {
        var basic = BASIC.byName.get(name);
        return basic != null ? basic : Locales.ALL.byName.get(name);
    }

    static boolean hasLocale(String tag) {
        return Locales.ALL.byName.containsKey(tag + "-x-icu");
    }

    public static List<Collation> all() {
        return Stream.concat(BASIC.byOid.values().stream(), Locales.ALL.byOid.values().stream())
                .toList();
    }
}
