package dev.mainstay.sql.function.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.BuiltInTextSearch;
import dev.mainstay.sql.seed.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.tartarus.snowball.Among;

/// Pins the stems and the stop words, which stored vectors and indexes depend on. If a new version
/// of Lucene fails here, undo its change in [Stemmers] or in the seed `stop_words`, and compare the
/// stems with PostgreSQL 15's before you change a checksum.
class StemmersTest {

    @Test
    void theStemsOfAllEndings_neverChange() throws ReflectiveOperationException {
        var checksums = new StringJoiner(" ");
        for (var language : BuiltInTextSearch.LANGUAGES) {
            var stems = words(language).stream().map(Stemmers.of(language)).toList();
            checksums.add(language + "=" + checksum(stems));
        }
        assertThat(checksums.toString().split(" ", -1))
                .containsExactly(
                        """
                        arabic=5d46f07a armenian=b03af5f7 basque=89278cc7 catalan=79813dec
                        danish=6c94c12c dutch=ce365174 english=daff6b3c finnish=40453739
                        french=a02d0d7 german=f0910a05 greek=d323f5f8 hindi=75a781e8
                        hungarian=d2b411c2 indonesian=d68b47c9 irish=bf0fd7cf italian=5961f9d
                        lithuanian=20ec96b4 nepali=41d9920 norwegian=873b4abc
                        portuguese=5b4caf80 romanian=31f5f613 russian=3afbb94d serbian=702d7ff9
                        spanish=36d1505 swedish=cfb6656b tamil=f8246f44 turkish=e36fc962
                        yiddish=2b888407\
                        """
                                .split("\\s+"));
    }

    @Test
    void theStopWords_neverChange() {
        var words = new ArrayList<String>();
        for (var row : Seed.of("stop_words").rows()) {
            words.addAll(new TreeSet<>(StopWords.of(row.text("language"))));
        }
        assertThat(checksum(words)).isEqualTo("a4a19536");
    }

    @ParameterizedTest
    @CsvSource({
        "english, added, ad",
        "english, padded, pad",
        "german, manuelle, manuell",
        "german, dateisystem, dateisyst",
        "romanian, destinație, destinaț",
        "romanian, fişiere, fişier",
        "swedish, utlöst, utlöst"
    })
    void rulesThatSnowballHasChanged_giveTheStemsOfPostgres15(
            String language, String word, String stem) {
        assertThat(Stemmers.of(language).apply(word)).isEqualTo(stem);
    }

    @ParameterizedTest
    @CsvSource({
        "english, added, add",
        "german, manuelle, manull",
        "german, system, system",
        "german, lehrerinnen, lehr",
        "german, herin, herin",
        "german, handelns, handel",
        "german, köln, koln",
        "italian, divano, divan",
        "romanian, operație, oper",
        "swedish, utlöst, utlös"
    })
    void theNewerStemmers_giveTheStemsOfPostgres18(String language, String word, String stem) {
        assertThat(Stemmers.ofPostgres18(language).apply(word)).isEqualTo(stem);
    }

    /// Makes words of the endings in a stemmer's own tables, so that every rule is used.
    private static List<String> words(String language) throws ReflectiveOperationException {
        var name = Character.toUpperCase(language.charAt(0)) + language.substring(1);
        var letters = Among.class.getDeclaredField("s");
        letters.setAccessible(true);
        var found = new TreeSet<String>();
        for (var field :
                Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
                        .getDeclaredFields()) {
            if (field.getType() == Among[].class) {
                field.setAccessible(true);
                for (var entry : (Among[]) field.get(null)) {
                    found.add(new String((char[]) letters.get(entry)));
                }
            }
        }
        var endings = List.copyOf(found);
        var words = new ArrayList<String>();
        for (int i = 0; i < endings.size(); i++) {
            var word = endings.get(i);
            for (int step : new int[] {7, 13, 29}) {
                word = endings.get((i + 1) * step % endings.size()) + word;
                words.add(word);
            }
        }
        return words;
    }

    private static String checksum(List<String> words) {
        var sum = new CRC32();
        sum.update(String.join(" ", words).getBytes(UTF_8));
        return Long.toHexString(sum.getValue());
    }
}
