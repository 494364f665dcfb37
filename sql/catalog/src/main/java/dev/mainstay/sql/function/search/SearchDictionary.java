package dev.mainstay.sql.function.search;

import dev.mainstay.sql.catalog.BuiltInTextSearch;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.text.CaseFunctions;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Texts;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A text search dictionary, ready to turn tokens into lexemes. Immutable.
///
/// @param isFilter true if the next dictionary gets the result
public record SearchDictionary(Function<String, @Nullable String> lexizer, boolean isFilter) {

    /// PostgreSQL does not stem a longer word, which can be no word of a human language.
    private static final int STEMMED_BYTES_MAX = 1000;

    /// Returns a token's lexeme, which is empty for a stop word, or null if the token is unknown.
    @Nullable String lexize(String token) {
        return lexizer.apply(token);
    }

    /// Makes a dictionary from its descriptor, and throws if its options are wrong.
    ///
    /// @param hasStems18 whether to take the stemmers of PostgreSQL 18, and not those of 15
    public static SearchDictionary of(
            TextSearchObject dictionary, CatalogView catalog, boolean hasStems18) {
        boolean isAscii = catalog.hasAsciiCtype();
        var options = OptionList.parse(dictionary.options());
        return switch (dictionary.parent()) {
            case BuiltInTextSearch.SIMPLE_TEMPLATE ->
                    simple(byName(options, "simple dictionary", "StopWords", "Accept"), isAscii);
            case BuiltInTextSearch.SNOWBALL_TEMPLATE ->
                    snowball(
                            byName(options, "Snowball", "StopWords", "Language"),
                            isAscii,
                            hasStems18);
            case BuiltInTextSearch.UNACCENT_TEMPLATE ->
                    unaccent(byName(options, "Unaccent", "Rules"));
            default ->
                    throw needsFile("a dictionary of the templates synonym, ispell and thesaurus");
        };
    }

    private static Map<String, String> byName(
            List<OptionList.Option> options, String template, String... names) {
        var values = new HashMap<String, String>();
        for (var option : options) {
            var name =
                    Arrays.stream(names)
                            .filter(known -> Ascii.lower(known).equals(option.name()))
                            .findAny()
                            .orElseThrow(() ->
                                    SqlErrors.invalidParameter(
                                            "unrecognized "
                                                    + template
                                                    + " parameter: \""
                                                    + option.name()
                                                    + "\""));
            if (values.put(name, option.value()) != null) {
                throw SqlErrors.invalidParameter("multiple " + name + " parameters");
            }
        }
        return values;
    }

    private static SearchDictionary simple(Map<String, String> options, boolean isAscii) {
        var stopWords = StopWords.of(options.get("StopWords"));
        boolean accepts =
                switch (Ascii.lower(options.getOrDefault("Accept", "true"))) {
                    case "true", "on", "1" -> true;
                    case "false", "off", "0" -> false;
                    default -> throw SqlErrors.syntax("accept requires a Boolean value");
                };
        return new SearchDictionary(
                token -> {
                    var word = CaseFunctions.lower(token, isAscii);
                    return word.isEmpty() || stopWords.contains(word) ? "" : accepts ? word : null;
                },
                false);
    }

    private static SearchDictionary snowball(
            Map<String, String> options, boolean isAscii, boolean hasStems18) {
        var stopWords = StopWords.of(options.get("StopWords"));
        var language = required(options, "Language");
        var stemmer = hasStems18 ? Stemmers.ofPostgres18(language) : Stemmers.of(language);
        return new SearchDictionary(
                token -> {
                    var word = CaseFunctions.lower(token, isAscii);
                    if (word.isEmpty() || stopWords.contains(word)) {
                        return "";
                    }
                    return Texts.byteLength(token) > STEMMED_BYTES_MAX ? word : stemmer.apply(word);
                },
                false);
    }

    private static SearchDictionary unaccent(Map<String, String> options) {
        var rules = required(options, "Rules");
        if (!rules.equals("unaccent")) {
            throw needsFile("the rules file \"" + rules + "\"");
        }
        return new SearchDictionary(Unaccent::apply, true);
    }

    private static String required(Map<String, String> options, String name) {
        var value = options.get(name);
        if (value == null) {
            throw SqlErrors.invalidParameter("missing " + name + " parameter");
        }
        return value;
    }

    static SqlException needsFile(String what) {
        return SqlException.unsupported(what)
                .withDetail("Text search reads no files on the server.");
    }
}
