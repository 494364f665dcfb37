package dev.mainstay.server.archive.store;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.sql.type.Texts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps a new archive's directory whose path may be mistyped from passing for a working archive.
///
/// A path is doubtful if its parent is missing too, or if it is one typing error away from a
/// prepared directory. Neither proves a mistake, so the cluster creates the directory and archives
/// there. A marker file keeps the doubt in `ha.health` until an operator deletes that file.
public final class MistypedDirectory {

    private static final String MARKER = "mainstay-unconfirmed";

    private MistypedDirectory() {}

    /// Returns what ALTER SYSTEM warns of; empty if the directory exists.
    public static String warning(Path directory) {
        if (Files.isDirectory(directory)) {
            return "";
        }
        String fate;
        try {
            MountTable.ofThisHost().requireMounted(directory);
            var doubt = findDoubt(directory);
            fate = "will be created" + (doubt.isEmpty() ? "" : ", but " + doubt);
        } catch (IOException e) {
            fate = "archiving fails: " + e.getMessage();
        }
        return "directory \"%s\" does not exist, and %s".formatted(directory, fate);
    }

    /// Creates a missing directory with its parents and a marker, if its path is doubtful.
    static void createIfDoubtful(Path missing) throws IOException {
        var doubt = findDoubt(missing);
        if (doubt.isEmpty()) {
            return;
        }
        // One rename creates all, because a directory without its marker would count as confirmed.
        var top = topmostMissing(missing);
        var staged = top.resolveSibling("." + top.getFileName() + ".new");
        var inner = Files.createDirectories(staged.resolve(top.relativize(missing)));
        DurableFiles.replace(staged.resolve(MARKER), doubt.getBytes(StandardCharsets.UTF_8));
        for (var at = inner; at != null && at.startsWith(staged); at = at.getParent()) {
            DurableFiles.syncDirectory(at);
        }
        Files.move(staged, top, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(Objects.requireNonNull(top.getParent()));
    }

    /// Returns the doubt about a directory or one of its parents; empty if there is none.
    static String risk(Path directory) throws IOException {
        for (var at = directory; at != null; at = at.getParent()) {
            var marker = at.resolve(MARKER);
            if (Files.exists(marker)) {
                return "%s. Correct ha.archive, or delete %s if the path is right"
                        .formatted(Files.readString(marker).strip(), marker);
            }
        }
        return "";
    }

    private static String findDoubt(Path missing) {
        var top = topmostMissing(missing);
        if (!top.equals(missing)) {
            return "its path may be mistyped or not mounted: there was no directory " + top;
        }
        var meant = findMeant(missing);
        return meant == null ? "" : "its path may be mistyped: it is very close to " + meant;
    }

    private static Path topmostMissing(Path missing) {
        var parent = missing.getParent();
        return parent == null || Files.exists(parent) ? missing : topmostMissing(parent);
    }

    /// Returns the prepared directory whose name is one typing error away from that of a missing
    /// one; null if there is none, or if the parent cannot be read.
    ///
    /// A similar name proves nothing, because `db2` may well be created beside `db1`. So the other
    /// directory counts only if it is empty, or a file system is mounted there.
    private static @Nullable Path findMeant(Path missing) {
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
