package dev.mainstay.server.archive.folder;

import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The epoch in which a timeline's cluster writes, as the name of a file in its [TimelineHistory].
///
/// @param isClaimed whether the cluster holds the [EpochClaim] of this number
public record TimelineEpoch(long database, long number, boolean isClaimed) {

    private static final Pattern NAME =
            Pattern.compile("epoch-([0-9]{10})-of([0-9a-f]{16})(-claimed)?");

    public static TimelineEpoch of(Epochs epochs, long cluster) {
        return new TimelineEpoch(epochs.databaseId(cluster), epochs.number(), epochs.isClaimed());
    }

    /// Returns the highest epoch among the sorted names of a history's files; null if there is
    /// none.
    static @Nullable TimelineEpoch find(Collection<String> names) {
        return names.stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .reduce((_, later) -> later)
                .map(name ->
                        new TimelineEpoch(
                                HexFormat.fromHexDigitsToLong(name.group(2)),
                                Long.parseLong(name.group(1)),
                                name.group(3) != null))
                .orElse(null);
    }

    public void write(ArchiveFolder timeline) throws IOException {
        timeline.touch(
                String.format(
                        Locale.ROOT,
                        "%s/epoch-%010d-of%016x%s",
                        TimelineHistory.FOLDER,
                        number,
                        database,
                        isClaimed ? "-claimed" : ""));
    }

    boolean supersedes(TimelineEpoch other) {
        return isClaimed && database == other.database && number > other.number;
    }
}
