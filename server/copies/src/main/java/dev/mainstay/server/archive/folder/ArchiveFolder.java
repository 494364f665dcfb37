package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.server.archive.folder.FolderListing.Gap;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One cluster's part of an archive: a top folder that only this cluster writes. A restored or
/// promoted cluster begins another timeline, so it cannot damage the original's.
///
/// A file never changes, and its name determines its content. So two members that write at once do
/// no harm. Thread-safe.
public final class ArchiveFolder {
    private static final String TRIAL = "-trial";

    /// Matches a timeline's name, without a group.
    static final String NAME_PATTERN = "[0-9a-f]{16}-[0-9]{8}T[0-9]{9}Z(?:" + TRIAL + ")?";

    private static final Pattern NAME = Pattern.compile(NAME_PATTERN);
    private static final Pattern TWO_NUMBERS = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");
    private static final DateTimeFormatter CREATED =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'").withZone(ZoneOffset.UTC);
    private static final int READ_BYTES = 1 << 20;

    private final ArchiveFiles files;
    private final String name;

    /// Looks at each entry before its segment becomes visible.
    public interface EntryObserver {
        void archiving(CommittedEntry entry) throws IOException;
    }

    public ArchiveFolder(ArchiveFiles files, String name) {
        this.files = files;
        this.name = name;
    }

    /// Creates a timeline, named after the cluster's id and the present time.
    ///
    /// @param isTrial whether a restore takes the timeline only on request
    public static ArchiveFolder create(
            ArchiveFiles files, long cluster, boolean isTrial, long nowMicros) throws IOException {
        var name =
                HexFormat.of().toHexDigits(cluster)
                        + "-"
                        + CREATED.format(Instant.EPOCH.plus(nowMicros, ChronoUnit.MICROS))
                        + (isTrial ? TRIAL : "");
        var timeline = new ArchiveFolder(files, name);
        timeline.touch(ArchiveFiles.MARKER);
        return timeline;
    }

    /// Returns all timelines of an archive.
    public static List<ArchiveFolder> all(ArchiveFiles files) throws IOException {
        return files.folders().stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> new ArchiveFolder(files, name))
                .toList();
    }

    public String name() {
        return name;
    }

    public long clusterId() {
        return clusterIdOf(name);
    }

    static long clusterIdOf(String name) {
        return HexFormat.fromHexDigitsToLong(name, 0, 16);
    }

    /// Returns when the timeline was created, by the clock of its first leader.
    public long createdMicros() {
        var created = CREATED.parse(name.substring(17, name.indexOf('Z') + 1), Instant::from);
        return ChronoUnit.MICROS.between(Instant.EPOCH, created);
    }

    public boolean isTrial() {
        return name.endsWith(TRIAL);
    }

    public ArchiveFiles files() {
        return files;
    }

    /// Returns the name within the archive of one of this timeline's files.
    public String path(String file) {
        return name + "/" + file;
    }

    /// Checks that the timeline exists and is readable with this node's key.
    ///
    /// @throws NoSuchFileException if the timeline does not exist
    public void checkAccess() throws IOException {
        files.check(path(ArchiveFiles.MARKER), TransferMonitor.NONE);
    }

    /// Writes an empty file, whose name says all.
    public void touch(String file) throws IOException {
        files.write(path(file), _ -> {});
    }

    public void delete(String file) throws IOException {
        files.delete(path(file));
    }

    public FolderListing list() throws IOException {
        // A mark refers to segments that were written before it, so it is listed first.
        var marks = listPairs(IdleMark.FOLDER, IdleMark::new);
        var backups = backups();
        return new FolderListing(
                segmentsAfter(-1), backups, marks, listPairs(Gap.FOLDER, Gap::new));
    }

    /// Returns the time of the newest [IdleMark], which a leader renews within every
    /// `archive_timeout`; 0 if there is none.
    public long markedMicros() throws IOException {
        return listPairs(IdleMark.FOLDER, IdleMark::new).stream()
                .mapToLong(IdleMark::untilMicros)
                .max()
                .orElse(0);
    }

    /// Returns whether the cluster stopped writing here at `lsn`, because `ha.archive` was changed.
    public boolean isLeftAt(long lsn) throws IOException {
        return TimelineHistory.read(this).leftLsn() == lsn;
    }

    /// Like [#list], without the base backups that lack a file or whose manifest is damaged.
    public FolderListing listWhole() throws IOException {
        var all = list();
        return new FolderListing(all.segments(), whole(all.backups()), all.idleMarks(), all.gaps());
    }

    /// Returns those of the timeline's base backups that have a readable manifest and all files.
    public List<BaseBackup> whole(List<BaseBackup> backups) throws IOException {
        var contents = contents();
        var whole = new ArrayList<BaseBackup>();
        for (var backup : backups) {
            try {
                if (read(backup).files().stream()
                        .allMatch(file -> contents.containsKey(file.hash()))) {
                    whole.add(backup);
                }
            } catch (ArchiveFiles.WrongKeyException _) {
                // The base backup may be whole for somebody who has its key.
                whole.add(backup);
            } catch (DamagedFileException | NoSuchFileException _) {
                // The manifest is damaged, or has just been pruned.
            }
        }
        return whole;
    }

    private <T> List<T> listPairs(String folder, BiFunction<Long, Long, T> create)
            throws IOException {
        return this.<T>list(
                folder,
                "",
                (file, _) -> {
                    var parts = TWO_NUMBERS.matcher(file);
                    return parts.matches()
                            ? create.apply(
                                    Long.valueOf(parts.group(1)), Long.valueOf(parts.group(2)))
                            : null;
                });
    }

    /// Parses the name of a file; returns null for a file of another kind.
    private interface NameParser<T> {
        @Nullable T parse(String name, long bytes);
    }

    private <T> List<T> list(String folder, String after, NameParser<T> parser) throws IOException {
        var found = new ArrayList<T>();
        files.list(path(folder), after)
                .forEach((file, bytes) -> {
                    var parsed = parser.parse(file, bytes);
                    if (parsed != null) {
                        found.add(parsed);
                    }
                });
        return found;
    }

    /// Returns the base backups, oldest first.
    public List<BaseBackup> backups() throws IOException {
        return list(BaseBackup.FOLDER, "", (file, _) -> BaseBackup.parse(file));
    }

    /// Returns the segments that have entries after `index`, ordered by their last index.
    public List<LogSegment> segmentsAfter(long index) throws IOException {
        return list(
                LogSegment.FOLDER,
                String.format(Locale.ROOT, "%016d", index + 1),
                LogSegment::parse);
    }

    /// Returns the restore points, oldest first.
    public List<RestorePoint> restorePoints() throws IOException {
        return list(RestorePoint.FOLDER, "", (file, _) -> RestorePoint.parse(file));
    }

    /// Returns the stored sizes of the base backups' files, by hash.
    public Map<String, Long> contents() throws IOException {
        return files.list(path(BackupManifest.CONTENTS), "");
    }

    /// Returns the [RestorePoint#nameHash] of a name.
    public String hashOf(String pointName) throws IOException {
        return files.nameOf(name, out -> out.write(pointName.getBytes(StandardCharsets.UTF_8)));
    }

    /// Archives the entries of `log` after index `after`, up to the position of `end`.
    ///
    /// @throws EntriesGoneException if `log` no longer has the entries
    public LogSegment writeSegment(
            EntrySource log, long after, StateDigest end, long untilMicros, EntryObserver observer)
            throws IOException {
        var segment = new LogSegment(after + 1, end.point(), untilMicros, 0);
        files.write(
                path(segment.name()),
                content -> {
                    var out = new DataOutputStream(content);
                    end.write(out);
                    for (long done = after; done < segment.last(); ) {
                        var entries = log.readAfter(new LogIndex(done), READ_BYTES);
                        if (entries.isEmpty()) {
                            throw new IOException(
                                    "log entry %d is not committed here".formatted(done + 1));
                        }
                        for (var entry :
                                entries.subList(
                                        0, (int) Math.min(entries.size(), segment.last() - done))) {
                            observer.archiving(entry);
                            SegmentContent.write(entry, out);
                            done++;
                        }
                    }
                });
        return segment;
    }

    public SegmentContent read(LogSegment segment, TransferMonitor monitor) throws IOException {
        return new SegmentContent(segment, files.read(path(segment.name()), monitor));
    }

    /// Completes a base backup whose files are in the archive.
    public BaseBackup write(BackupManifest manifest) throws IOException {
        var backup = new BaseBackup(manifest.digest().point());
        files.write(path(backup.name()), out -> manifest.write(new DataOutputStream(out)));
        return backup;
    }

    public BackupManifest read(BaseBackup backup) throws IOException {
        try (var in = files.read(path(backup.name()), TransferMonitor.NONE)) {
            return BackupManifest.read(new DataInputStream(in));
        }
    }

    /// Writes the state of a base backup into `directory`, durably.
    public void download(BackupManifest manifest, Path directory, TransferMonitor monitor)
            throws IOException {
        Files.createDirectories(directory);
        for (var file : manifest.files()) {
            try (var in = files.read(path(file.storedName()), monitor);
                    var out =
                            FileChannel.open(
                                    directory.resolve(file.name()),
                                    StandardOpenOption.CREATE_NEW,
                                    StandardOpenOption.WRITE)) {
                if (in.transferTo(Channels.newOutputStream(out)) != file.bytes()) {
                    throw new DamagedFileException(
                            files.url(path(file.storedName())), "it has the wrong size");
                }
                out.force(true);
            }
        }
        DurableFiles.syncDirectory(directory);
    }
}
