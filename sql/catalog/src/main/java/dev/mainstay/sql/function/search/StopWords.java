package dev.mainstay.sql.function.search;

import dev.mainstay.sql.seed.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.jspecify.annotations.Nullable;

/// The lists of stop words. Each is Lucene's list, corrected by the seed `stop_words` where
/// PostgreSQL's differs.
final class StopWords {

    private static final Map<String, Set<String>> LOADED = new ConcurrentHashMap<>();

    private StopWords() {}

    /// Returns the list of a language, or an empty one for null. Throws if there is no such list.
    static Set<String> of(@Nullable String language) {
        return language == null ? Set.of() : LOADED.computeIfAbsent(language, StopWords::load);
    }

    private static Set<String> load(String language) {
        var row =
                Seed.of("stop_words").rows().stream()
                        .filter(each -> each.text("language").equals(language))
                        .findAny()
                        .orElseThrow(() ->
                                SearchDictionary.needsFile(
                                        "the stop-word file \"" + language + "\""));
        var words = new HashSet<>(split(row.text("added")));
        var resource = row.optional("lucene");
        if (resource != null) {
            // The parser splits words at an apostrophe, so PostgreSQL lists none that has one.
            words.addAll(split(read(resource).replaceAll("[|#].*|\\S*'\\S*", "")));
        }
        split(row.text("removed")).forEach(words::remove);
        return Set.copyOf(words);
    }

    private static String read(String resource) {
        try (var in =
                SnowballFilter.class.getResourceAsStream(
                        "/org/apache/lucene/analysis/" + resource)) {
            return new String(
                    Objects.requireNonNull(in, resource).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> split(String words) {
        return words.isBlank() ? List.of() : List.of(words.strip().split("\\s+"));
    }
}
