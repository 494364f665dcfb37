package dev.mainstay.server.group;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.support.CrashPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories `db.<n>` that hold the state, and the file that names the current one.
///
/// A directory is never renamed while it is open: an installed checkpoint gets the next number, and
/// the switch is the replacement of one small file.
public final class StoreDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);
    private static final String NUMBER_FILE = "db.number";

    private final Path parent;
    private final long diskId;
    private long number;

    private StoreDirectory(Path parent, long diskId, long number) {
        this.parent = parent;
        this.diskId = diskId;
        this.number = number;
    }

    /// Returns the id of the disk for which the state in `parent` was created, if there is a state.
    public static OptionalLong diskId(Path parent) throws IOException {
        return Files.exists(parent.resolve(NUMBER_FILE))
                ? OptionalLong.of(HexFormat.fromHexDigitsToLong(lines(parent).get(1)))
                : OptionalLong.empty();
    }

    /// Creates the directory of an empty state.
    public static StoreDirectory create(Path parent, long diskId) throws IOException {
        var directory = new StoreDirectory(parent, diskId, 1);
        directory.writeNumber(1);
        DurableFiles.syncDirectory(parent);
        return directory;
    }

    /// Returns the directory of a state that lives in memory. No file is created.
    public static StoreDirectory unwritten(Path parent) {
        return new StoreDirectory(parent, 0, 1);
    }

    /// Opens the existing state, and deletes the directories that an earlier run left over.
    public static StoreDirectory open(Path parent) throws IOException {
        var directory = read(parent);
        directory.deleteOthers();
        return directory;
    }

    /// Like [#open], but changes no file.
    public static StoreDirectory read(Path parent) throws IOException {
        var lines = lines(parent);
        return new StoreDirectory(
                parent, HexFormat.fromHexDigitsToLong(lines.get(1)), Long.parseLong(lines.get(0)));
    }

    public synchronized Path current() {
        return parent.resolve("db." + number);
    }

    /// Makes a finished checkpoint the state that the next start opens.
    public synchronized void adopt(Path checkpoint) throws IOException {
        long next = number + 1;
        var target = parent.resolve("db." + next);
        DurableFiles.deleteTree(target);
        try {
            Files.move(checkpoint, target, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(parent);
            CrashPoint.CHECKPOINT_MOVED.reach();
            writeNumber(next);
        } catch (IOException e) {
            // The disk may be full: the next attempt needs its space.
            deleteUnlessCurrent(target);
            throw e;
        }
        number = next;
        CrashPoint.CHECKPOINT_SWITCHED.reach();
        syncSwitch();
    }

    /// Syncs the switch. A failure is unchecked, because there is no way back: the next start may
    /// delete the old state.
    private void syncSwitch() {
        try {
            DurableFiles.syncDirectory(parent);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make the adopted checkpoint durable", e);
        }
    }

    /// Deletes a replaced state. If that fails, the next start deletes it.
    synchronized void deleteUnlessCurrent(Path state) {
        if (!state.equals(current())) {
            try {
                DurableFiles.deleteTree(state);
            } catch (IOException e) {
                LOG.warn("the old state {} could not be deleted: {}", state, e.toString());
            }
        }
    }

    private void deleteOthers() throws IOException {
        try (var entries = Files.list(parent)) {
            for (var entry : entries.toList()) {
                var name = entry.getFileName().toString();
                boolean isState =
                        name.startsWith("db.")
                                && !name.equals(NUMBER_FILE)
                                && !name.startsWith(Identity.APPLIED_FILE);
                if (isState && !entry.equals(current())) {
                    DurableFiles.deleteTree(entry);
                }
            }
        }
    }

    /// The caller syncs the directory.
    private void writeNumber(long next) throws IOException {
        var temporary = parent.resolve(NUMBER_FILE + ".new");
        Files.writeString(temporary, next + "\n" + HexFormat.of().toHexDigits(diskId) + "\n");
        DurableFiles.syncDirectory(temporary);
        Files.move(temporary, parent.resolve(NUMBER_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    private static List<String> lines(Path parent) throws IOException {
        var lines = Files.readAllLines(parent.resolve(NUMBER_FILE));
        if (lines.size() != 2
                || !lines.get(0).matches("[0-9]{1,18}")
                || !lines.get(1).matches("[0-9a-f]{16}")) {
            throw new IOException("the file " + parent.resolve(NUMBER_FILE) + " is damaged");
        }
        return lines;
    }
}
