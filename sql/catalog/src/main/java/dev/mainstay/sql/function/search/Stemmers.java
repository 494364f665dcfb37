package dev.mainstay.sql.function.search;

import dev.mainstay.sql.catalog.BuiltInTextSearch;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Ascii;
import java.lang.reflect.Constructor;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.tartarus.snowball.SnowballStemmer;

/// The Snowball stemmers, from Lucene.
///
/// Lucene has a newer Snowball than PostgreSQL 15, with changed rules for four languages. A vector
/// that came from PostgreSQL must match our queries, so this class undoes those changes. The
/// Snowball of PostgreSQL 18 is newer than Lucene's, and [#ofPostgres18] adds its rules.
final class Stemmers {

    private static final Pattern ENGLISH_DOUBLE =
            Pattern.compile("[aeo]([bdfgmnprt])\\1(ed|ing)(ly)?s?");
    private static final Pattern GERMAN_DIGRAPH =
            Pattern.compile("(?:[ao]|(?<![aeiouyäöü])u)(?=e)");
    private static final Pattern SWEDISH_LOES =
            Pattern.compile("(?=.{6}).*[aeiouyäåö][^aeiouyäåö].*lös");

    /// Matches what precedes an ending within Snowball's region R1.
    private static final Pattern GERMAN_SYLLABLE =
            Pattern.compile("(?=.{3}).*[aeiouy]([^aeiouy]|[uy][aeiouy]).*");

    private static final Pattern GERMAN_FEMININE = Pattern.compile("(?<=er)in(nen)?$");

    private Stemmers() {}

    /// Returns a thread-safe stemmer for words in lower case. Throws 42704 for an unknown language.
    static UnaryOperator<String> of(String language) {
        var name = Ascii.lower(language);
        if (!BuiltInTextSearch.LANGUAGES.contains(name) && !name.equals("porter")) {
            throw SqlErrors.undefinedObject(
                    "no Snowball stemmer available for language \""
                            + language
                            + "\" and encoding \"UTF8\"");
        }
        var stemmer = lucene(name);
        return switch (name) {
            case "english" -> word -> english(word, stemmer.apply(word));
            case "german" -> word -> stemmer.apply(german(word));
            case "romanian" -> word -> romanian(stemmer, word);
            case "swedish" -> word -> swedish(word, stemmer.apply(word));
            default -> stemmer;
        };
    }

    /// Like [#of], with the stems of PostgreSQL 18.
    static UnaryOperator<String> ofPostgres18(String language) {
        var older = of(language);
        var name = Ascii.lower(language);
        var stemmer = lucene(name);
        return switch (name) {
            case "english", "romanian", "swedish" -> stemmer;
            case "german" -> word -> german18(stemmer, word);
            case "greek" ->
                    word -> word.equals("ισα") || word.equals("ίσα") ? "ισ" : stemmer.apply(word);
            case "italian" -> word -> word.equals("divano") ? "divan" : stemmer.apply(word);
            default -> older;
        };
    }

    /// The rules of 18 also remove `erin` and `erinnen`, and shorten `ln` and `lns` to `l`.
    private static String german18(UnaryOperator<String> stemmer, String word) {
        var feminine = GERMAN_FEMININE.matcher(word);
        if (feminine.find()) {
            var masculine = word.substring(0, feminine.start());
            var stem = stemmer.apply(masculine);
            boolean keepsEnding = stemmer.apply(masculine + "in").equals(stem + "in");
            return keepsEnding ? stemmer.apply(word) : stem;
        }
        if (!word.endsWith("ln") && !word.endsWith("lns")) {
            return stemmer.apply(word);
        }
        int ending = word.lastIndexOf("ln");
        var shortened = stemmer.apply(word.substring(0, ending + 1));
        return GERMAN_SYLLABLE.matcher(shortened).region(0, shortened.length() - 1).matches()
                ? shortened
                : shortened + word.substring(ending + 1);
    }

    /// The old rules undouble the consonant also in a word of three letters, as in `added`.
    private static String english(String word, String stem) {
        return stem.length() == 3 && ENGLISH_DOUBLE.matcher(word).matches()
                ? stem.substring(0, 2)
                : stem;
    }

    /// The old rules do not read `ae`, `oe` and `ue` as umlauts, and take the ending off `system`.
    /// An umlaut before the `e` protects it, and the stemmer removes the dots at its end.
    private static String german(String word) {
        var spelled =
                GERMAN_DIGRAPH
                        .matcher(word)
                        .replaceAll(vowel ->
                                String.valueOf("äöü".charAt("aou".indexOf(vowel.group()))));
        return spelled.endsWith("system")
                ? spelled.substring(0, spelled.length() - 1) + "r"
                : spelled;
    }

    /// The old rules know only the letters with a cedilla, and the new ones turn them into those
    /// with a comma. Capitals hide the word's own commas from the stemmer.
    private static String romanian(UnaryOperator<String> stemmer, String word) {
        var stem = stemmer.apply(word.replace('ș', 'Ș').replace('ț', 'Ț'));
        return stem.replace('ș', 'ş').replace('ț', 'ţ').replace('Ș', 'ș').replace('Ț', 'ț');
    }

    /// The old rules shorten `öst` only in an ending `löst` that follows the first syllable.
    private static String swedish(String word, String stem) {
        boolean isShortened = stem.endsWith("ös") && word.startsWith("t", stem.length());
        return isShortened && !SWEDISH_LOES.matcher(stem).matches() ? stem + "t" : stem;
    }

    private static UnaryOperator<String> lucene(String language) {
        var name = Character.toUpperCase(language.charAt(0)) + language.substring(1) + "Stemmer";
        try {
            var type = Class.forName(SnowballStemmer.class.getPackageName() + ".ext." + name);
            var constructor = type.asSubclass(SnowballStemmer.class).getConstructor();
            return word -> stem(constructor, word);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }

    private static String stem(Constructor<? extends SnowballStemmer> constructor, String word) {
        try {
            var stemmer = constructor.newInstance();
            stemmer.setCurrent(word);
            stemmer.stem();
            return stemmer.getCurrentBufferLength() == 0 ? word : stemmer.getCurrent();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(constructor.getName(), e);
        }
    }
}
