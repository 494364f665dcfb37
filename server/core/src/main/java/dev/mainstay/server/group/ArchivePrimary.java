package dev.mainstay.server.group;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.time.Duration;
import java.util.List;

/// What a cluster that archives stores about itself, so that a standby of its archive can find out
/// whether it still runs.
///
/// @param timeout its `archive_timeout`, within which even an idle leader writes to the archive
/// @param addresses the gRPC addresses of its voters
public record ArchivePrimary(Duration timeout, List<String> addresses) {

    public static final String SETTING = "archive.primary";

    /// Stands for a primary of release 0.3, which stores nothing.
    private static final ArchivePrimary UNKNOWN =
            new ArchivePrimary(Duration.ofMinutes(1), List.of());

    public ArchivePrimary {
        addresses = List.copyOf(addresses);
    }

    public static ArchivePrimary of(ReadView view) {
        var lines = SettingCache.text(view, SETTING).lines().toList();
        return lines.isEmpty()
                ? UNKNOWN
                : new ArchivePrimary(
                        Duration.ofSeconds(Long.parseLong(lines.getFirst())),
                        lines.subList(1, lines.size()));
    }

    public String text() {
        return timeout.toSeconds() + "\n" + String.join("\n", addresses);
    }
}
