package dev.mainstay.server.cli.local;

import dev.mainstay.server.backup.InitialState;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The options of `cluster start`; null if not given.
///
/// @param backup the data with which a new cluster begins
/// @param standbyOf the primary that a new cluster follows as its standby
public record StartOptions(
        @Nullable Integer nodes,
        @Nullable Integer basePort,
        Map<String, String> settings,
        @Nullable InitialState backup,
        @Nullable String standbyOf) {
    public StartOptions {
        settings = Map.copyOf(settings);
    }

    /// Returns the options of a copy, which must not pass for the original in their archive.
    public static StartOptions restoring(
            @Nullable Integer nodes,
            @Nullable Integer basePort,
            Map<String, String> settings,
            InitialState state) {
        var marked = new HashMap<>(settings);
        marked.putIfAbsent("archive.trial", "true");
        return new StartOptions(nodes, basePort, marked, state, null);
    }
}
