package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.TextSearchObject.Kind;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The text search objects of `pg_catalog` and of extensions, with PostgreSQL's oids. Each language
/// has a Snowball dictionary and a configuration.
public final class BuiltInTextSearch {

    public static final int DEFAULT_PARSER = 3722;
    public static final int SIMPLE_TEMPLATE = 3727;
    public static final int SNOWBALL_TEMPLATE = 13_150;
    public static final int UNACCENT_TEMPLATE = 2_000_006_004;

    /// The languages in the order of their oids.
    public static final List<String> LANGUAGES =
            List.of(
                    ("arabic armenian basque catalan danish dutch english finnish french german"
                         + " greek hindi hungarian indonesian irish italian lithuanian nepali"
                         + " norwegian portuguese romanian russian serbian spanish swedish tamil"
                         + " turkish yiddish")
                            .split(" "));

    private static final int SIMPLE_DICTIONARY = 3765;

    private static final Set<String> WITH_STOP_WORDS =
            Seed.of("stop_words").rows().stream()
                    .map(row -> row.text("language"))
                    .collect(Collectors.toSet());

    private static final Map<Integer, TextSearchObject> BY_OID = new LinkedHashMap<>();

    static {
        add(DEFAULT_PARSER, Kind.PARSER, "default", 0, null, Map.of());
        for (var row : Seed.of("pg_ts_template").rows()) {
            add(row.oid("oid"), Kind.TEMPLATE, row.text("tmplname"), 0, null, Map.of());
        }
        add(SIMPLE_DICTIONARY, Kind.DICTIONARY, "simple", SIMPLE_TEMPLATE, null, Map.of());
        addConfiguration(3748, "simple", SIMPLE_DICTIONARY, SIMPLE_DICTIONARY);
        LANGUAGES.forEach(BuiltInTextSearch::addLanguage);
        for (var row : Seed.ofExtensions("pg_ts_dict").rows()) {
            add(
                    row.oid("oid"),
                    Kind.DICTIONARY,
                    row.text("dictname"),
                    row.oid("dicttemplate"),
                    row.text("dictinitoption"),
                    Map.of());
        }
    }

    private BuiltInTextSearch() {}

    private static int stemmer(String language) {
        return SNOWBALL_TEMPLATE + 1 + 2 * LANGUAGES.indexOf(language);
    }

    private static void addLanguage(String language) {
        var options = "language = '" + language + "'";
        if (WITH_STOP_WORDS.contains(language)) {
            options += ", stopwords = '" + language + "'";
        }
        int stemmer = stemmer(language);
        add(stemmer, Kind.DICTIONARY, language + "_stem", SNOWBALL_TEMPLATE, options, Map.of());
        boolean isAsciiEnglish = language.equals("russian") || language.equals("hindi");
        addConfiguration(
                stemmer + 1, language, isAsciiEnglish ? stemmer("english") : stemmer, stemmer);
    }

    private static void addConfiguration(int oid, String name, int asciiWords, int otherWords) {
        var mapping = new HashMap<Integer, List<Integer>>();
        for (var type : TokenType.values()) {
            switch (type) {
                case ASCIIWORD, ASCIIHWORD, HWORD_ASCIIPART ->
                        mapping.put(type.number(), List.of(asciiWords));
                case WORD, HWORD, HWORD_PART -> mapping.put(type.number(), List.of(otherWords));
                case BLANK, TAG, PROTOCOL, ENTITY -> {}
                default -> mapping.put(type.number(), List.of(SIMPLE_DICTIONARY));
            }
        }
        add(oid, Kind.CONFIGURATION, name, DEFAULT_PARSER, null, mapping);
    }

    private static void add(
            int oid,
            Kind kind,
            String name,
            int parent,
            @Nullable String options,
            Map<Integer, List<Integer>> mapping) {
        BY_OID.put(
                oid,
                new TextSearchObject(
                        oid,
                        kind,
                        BuiltInObjects.PG_CATALOG,
                        name,
                        BuiltInObjects.SUPERUSER,
                        parent,
                        options,
                        mapping));
    }

    /// Returns an object, or null if there is none or its extension is not installed.
    static @Nullable TextSearchObject find(CatalogView catalog, int oid) {
        var object = BY_OID.get(oid);
        if (object == null || ExtensionMembers.find(oid) == null) {
            return object;
        }
        var extension = ExtensionMembers.owner(oid, catalog);
        return extension == null
                ? null
                : object.with(extension.namespace(), object.name(), object.owner());
    }

    static Stream<TextSearchObject> all(CatalogView catalog) {
        return BY_OID.keySet().stream().map(oid -> find(catalog, oid)).filter(Objects::nonNull);
    }

    /// Returns true for an object that is not stored, and so cannot be changed.
    public static boolean has(int oid) {
        return BY_OID.containsKey(oid);
    }
}
