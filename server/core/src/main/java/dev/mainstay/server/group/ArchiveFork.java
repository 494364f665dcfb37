package dev.mainstay.server.group;

import com.google.gson.JsonParser;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The position at which a promotion, a restore or a recovery took this state out of the archive's
/// timeline that its cluster wrote. The next timeline names that timeline as its parent.
///
/// Whoever begins a new line of log entries stores the fork in [#SETTING], and removes [#STATUS].
///
/// @param micros the commit time at the fork
/// @param promotedMicros the time of the promotion; 0 after a restore or a recovery
public record ArchiveFork(String timeline, long index, long lsn, long micros, long promotedMicros) {

    public static final String SETTING = "archive.fork";

    /// The replicated setting that names the timeline in which a cluster archives, as JSON.
    public static final String STATUS = "archive.status";

    /// Returns the newest fork in the history of a state; null if there is none.
    public static @Nullable ArchiveFork of(ReadView view) {
        var words = SettingCache.text(view, SETTING).split(" ", -1);
        return words.length < 5
                ? null
                : new ArchiveFork(
                        words[0],
                        Long.parseLong(words[1]),
                        Long.parseLong(words[2]),
                        Long.parseLong(words[3]),
                        Long.parseLong(words[4]));
    }

    /// Returns the timeline that the state's cluster writes; empty if it has begun none yet.
    public static String currentTimeline(ReadView view) {
        return statusField(view, "timeline");
    }

    /// Returns the URL of the state's archive; empty if it has none. A cluster that was created
    /// empty has none before its first timeline, because an earlier cluster may have had its id.
    public static String url(ReadView view) {
        var fork = SettingCache.text(view, SETTING).split(" ", 6);
        if (view.setting(STATUS) == null) {
            return fork.length < 6 ? "" : fork[5];
        }
        boolean isNew =
                currentTimeline(view).isEmpty()
                        && of(view) == null
                        && Epochs.of(view).equals(Epochs.NONE);
        return isNew ? "" : statusField(view, "url");
    }

    private static String statusField(ReadView view, String name) {
        var status = SettingCache.text(view, STATUS);
        return status.isEmpty()
                ? ""
                : JsonParser.parseString(status).getAsJsonObject().get(name).getAsString();
    }

    /// Returns the value of [#SETTING] for a line of entries that begins after this state. A state
    /// that has begun no timeline since its last fork keeps that fork.
    public static byte @Nullable [] leaving(ReadView view, long promotedMicros) {
        var timeline = currentTimeline(view);
        if (timeline.isEmpty()) {
            return view.setting(SETTING);
        }
        var at = view.position();
        return "%s %s %s %s %s %s"
                .formatted(timeline, at.index(), at.lsn(), at.micros(), promotedMicros, url(view))
                .getBytes(StandardCharsets.UTF_8);
    }
}
