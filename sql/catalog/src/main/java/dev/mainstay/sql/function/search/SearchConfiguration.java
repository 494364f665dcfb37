package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.TextSearchObject.Kind;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TsVector;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A text search configuration with its dictionaries, ready to turn a text into lexemes. Immutable,
/// and cached with the state of the catalog.
final class SearchConfiguration {

    /// Receives the tokens of a text.
    @FunctionalInterface
    interface TokenSink {

        /// @param lexeme empty for a stop word. Null if no dictionary knows the token, which then
        ///   takes no position.
        void accept(TextParser.Token token, @Nullable String lexeme);
    }

    private final List<List<SearchDictionary>> byToken;
    private final boolean isAscii;

    /// This configuration with the other version of the stemmers, if queries look for both.
    private final @Nullable SearchConfiguration otherStems;

    private SearchConfiguration(
            CatalogView catalog,
            TextSearchObject configuration,
            boolean hasStems18,
            boolean findsBoth) {
        otherStems =
                findsBoth
                        ? new SearchConfiguration(catalog, configuration, !hasStems18, false)
                        : null;
        isAscii = catalog.hasAsciiCtype();
        var dictionaries = new HashMap<Integer, SearchDictionary>();
        for (int oid : configuration.dictionaries()) {
            dictionaries.put(
                    oid,
                    SearchDictionary.of(get(catalog, Kind.DICTIONARY, oid), catalog, hasStems18));
        }
        byToken =
                Arrays.stream(TokenType.values())
                        .map(type -> configuration.mapping().getOrDefault(type.number(), List.of()))
                        .map(oids ->
                                oids.stream()
                                        .map(oid -> Objects.requireNonNull(dictionaries.get(oid)))
                                        .toList())
                        .toList();
    }

    /// Returns the configuration that a regconfig names.
    static SearchConfiguration of(Env env, @Nullable Object regconfig) {
        var catalog = env.catalog();
        int oid = (int) int8(regconfig);
        var versions = env.versionDefaults();
        return catalog.derived(
                "text search " + oid + " at " + versions.initial(),
                () ->
                        new SearchConfiguration(
                                catalog,
                                get(catalog, Kind.CONFIGURATION, oid),
                                versions.hasStems18(catalog.currentDatabase()),
                                catalog.currentDatabase().findsBothStems()));
    }

    static SearchDictionary dictionary(Env env, int oid) {
        var catalog = env.catalog();
        var versions = env.versionDefaults();
        return catalog.derived(
                "dictionary " + oid + " at " + versions.initial(),
                () ->
                        SearchDictionary.of(
                                get(catalog, Kind.DICTIONARY, oid),
                                catalog,
                                versions.hasStems18(catalog.currentDatabase())));
    }

    /// Returns the regconfig of `default_text_search_config`.
    static long current(Env env) {
        return named(env, Objects.requireNonNull(env.setting("default_text_search_config")));
    }

    static long named(Env env, String name) {
        return env.formats().names().oid(Oids.REGCONFIG, name);
    }

    /// Returns a descriptor, or throws as PostgreSQL does for an oid that names nothing.
    static TextSearchObject get(CatalogView catalog, Kind kind, int oid) {
        var object = TextSearchObject.find(catalog, kind, oid);
        if (object == null) {
            throw SqlErrors.internal(
                    "cache lookup failed for "
                            + kind.description()
                            + " "
                            + Integer.toUnsignedString(oid));
        }
        return object;
    }

    /// Passes on each token of a text with its lexeme. A token that is too long gives a notice
    /// instead.
    void parse(Env env, String text, TokenSink sink) {
        var parser = new TextParser(text, isAscii);
        for (var token = parser.next(); token != null; token = parser.next()) {
            var dictionaries = byToken.get(token.type().number() - 1);
            if (3L * (token.end() - token.start()) > TsVector.LEXEME_BYTES_MAX
                    && Texts.byteLength(parser.text(token)) > TsVector.LEXEME_BYTES_MAX) {
                var notice =
                        SqlErrors.limitExceeded("word is too long to be indexed")
                                .withDetail("Words longer than 2047 characters are ignored.");
                env.sendNotice(new Notice(Notice.Severity.NOTICE, notice));
            } else {
                sink.accept(
                        token,
                        dictionaries.isEmpty() ? null : lexize(dictionaries, parser.text(token)));
            }
        }
    }

    /// Returns the lexeme that the other version of the stemmers makes of a token, or null unless
    /// queries look for both.
    @Nullable String otherLexeme(String text, TextParser.Token token) {
        return otherStems == null
                ? null
                : lexize(
                        otherStems.byToken.get(token.type().number() - 1),
                        text.substring(token.start(), token.end()));
    }

    private static @Nullable String lexize(List<SearchDictionary> dictionaries, String token) {
        var word = token;
        for (var dictionary : dictionaries) {
            var lexeme = dictionary.lexize(word);
            if (lexeme != null && !dictionary.isFilter()) {
                return lexeme;
            }
            word = lexeme == null ? word : lexeme;
        }
        return null;
    }
}
