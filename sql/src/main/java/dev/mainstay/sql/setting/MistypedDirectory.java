package dev.mainstay.sql.setting;

import dev.mainstay.sql.type.Texts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Tells a new archive's directory from a typing error in the last part of its path.
///
/// A similar name proves nothing, because `db2` may well be created beside `db1`. So the other
/// directory counts only if somebody has prepared it: it is empty, or a file system is mounted
/// there.
public final class MistypedDirectory {

    private MistypedDirectory() {}

    /// Returns the prepared directory whose name is one typing error away from that of a missing
    /// one; null if there is none, or if the parent cannot be read.
    public static @Nullable Path findMeant(Path missing) {
        var parent = missing.getParent();
        if (parent == null) {
            return null;
        }
        var name = missing.getFileName().toString();
        try (var siblings = Files.newDirectoryStream(parent)) {
            for (var sibling : siblings) {
                if (isTypo(name, sibling.getFileName().toString()) && isPrepared(sibling, parent)) {
                    return sibling;
                }
            }
        } catch (IOException _) {
            // Whoever creates the directory reports what is wrong with the parent.
        }
        return null;
    }

    /// Returns whether one letter is added, missing or wrong, or two are swapped.
    private static boolean isTypo(String typed, String meant) {
        int distance = Texts.editDistance(typed, meant);
        return distance == 1
                || (distance == 2
                        && Arrays.equals(
                                typed.chars().sorted().toArray(),
                                meant.chars().sorted().toArray()));
    }

    private static boolean isPrepared(Path directory, Path parent) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        if (!Files.getAttribute(directory, "unix:dev")
                .equals(Files.getAttribute(parent, "unix:dev"))) {
            return true;
        }
        try (var files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }
}
