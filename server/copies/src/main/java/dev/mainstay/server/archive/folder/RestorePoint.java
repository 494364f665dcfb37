package dev.mainstay.server.archive.folder;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A name for an LSN, from `pg_create_restore_point`.
///
/// @param nameHash stands for the name, which an encrypted archive must not reveal
public record RestorePoint(long lsn, String nameHash) {
    static final String FOLDER = "points";

    private static final Pattern NAME = Pattern.compile("([0-9A-F]{16})-([0-9a-f]{64})");

    /// Returns null for a file that is not a restore point.
    static @Nullable RestorePoint parse(String name) {
        var parts = NAME.matcher(name);
        return parts.matches()
                ? new RestorePoint(HexFormat.fromHexDigitsToLong(parts.group(1)), parts.group(2))
                : null;
    }

    /// Returns the file's name within its timeline.
    public String name() {
        return "%s/%016X-%s".formatted(FOLDER, lsn, nameHash);
    }
}
