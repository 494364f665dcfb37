package dev.mainstay.server.group;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The clusters from which restores and recoveries have made this cluster. It is a replicated
/// setting, so every member knows it, and a backup passes it on.
///
/// @param founded when the last restore or recovery ran, in Unix milliseconds; 0 if none has. It is
///   later than that of each ancestor, whatever the clocks say
/// @param isRecovery whether that was `mainstay recover`
/// @param clusters the ids of the ancestors, oldest first
public record Ancestry(long founded, boolean isRecovery, List<Long> clusters) {

    public static final String SETTING = "site.ancestry";
    public static final Ancestry NONE = new Ancestry(0, false, List.of());

    public Ancestry {
        clusters = List.copyOf(clusters);
    }

    public static Ancestry of(ReadView view) {
        var words = SettingCache.text(view, SETTING).split(" ", -1);
        return words.length < 3
                ? NONE
                : new Ancestry(
                        Long.parseLong(words[0]),
                        Boolean.parseBoolean(words[1]),
                        Arrays.stream(words).skip(2).map(Long::valueOf).toList());
    }

    public String text() {
        return Stream.concat(Stream.of(founded, isRecovery), clusters.stream())
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    /// Returns the ancestors and then `cluster`, whose ancestry this is.
    public List<Long> family(long cluster) {
        return Stream.concat(clusters.stream(), Stream.of(cluster)).distinct().toList();
    }

    /// Returns the ancestry of a new cluster that is made from `cluster`, whose ancestry this is.
    public Ancestry child(long cluster, boolean byRecovery, long nowMillis) {
        return new Ancestry(Math.max(founded + 1, nowMillis), byRecovery, family(cluster));
    }
}
