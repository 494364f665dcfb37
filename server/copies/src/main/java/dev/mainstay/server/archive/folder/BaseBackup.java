package dev.mainstay.server.archive.folder;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A copy of the whole state at one position. Its file holds a [BackupManifest], and is written
/// after all the files that the manifest lists.
public record BaseBackup(LogPoint at) {
    static final String FOLDER = "base";

    private static final Pattern NAME = Pattern.compile(LogPoint.PATTERN);

    /// Returns null for a file that is not a base backup.
    static @Nullable BaseBackup parse(String name) {
        var parts = NAME.matcher(name);
        return parts.matches() ? new BaseBackup(LogPoint.of(parts)) : null;
    }

    /// Returns the file's name within its timeline.
    public String name() {
        return FOLDER + "/" + at.fileName();
    }
}
