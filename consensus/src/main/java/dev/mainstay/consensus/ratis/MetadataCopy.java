package dev.mainstay.consensus.ratis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A backup copy of Ratis' vote file or configuration file, as of the last time this member relied
/// on it. Thread-safe.
///
/// Ratis replaces these files even when writing the new version failed. After a full disk they may
/// be empty or truncated, and the member would not start, or would start with too low a term. The
/// copy is then restored.
///
/// *The vote*: a vote that could not be written was never sent, so the member only has to remember
/// the last vote that it sent. It may forget a term that it has merely seen. It must not forget a
/// term in which it acknowledged entries, but the log records that term. The copy alone makes a
/// vote durable, since Ratis does not sync the directory of the original. It fills one sector,
/// which a disk writes whole or not at all, so it is overwritten in place with a single sync.
///
/// *The configuration*: the copy is the applied entry itself. If the copy cannot be written, the
/// member stops before a checkpoint covers the entry, so the entry is still in the log.
final class MetadataCopy {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopy.class);

    private static final int SECTOR_BYTES = 512;

    private final Path original;
    private final Path copy;
    private final boolean isConfiguration;
    private final Form form;
    private final TestHooks.Disk disk;

    // Guarded by this.
    private @Nullable Content kept;

    private MetadataCopy(Path original, Path copy, boolean isConfiguration, TestHooks.Disk disk) {
        this.disk = disk;
        this.original = original;
        this.copy = copy;
        this.isConfiguration = isConfiguration;
        this.form = isConfiguration ? MetadataCopy::configuration : MetadataCopy::vote;
    }

    static MetadataCopy vote(Identity identity) {
        return vote(identity, TestHooks.NONE.disk());
    }

    static MetadataCopy vote(Identity identity, TestHooks.Disk disk) {
        return of(identity, "raft-meta", "vote", false, disk);
    }

    static MetadataCopy configuration(Identity identity) {
        return of(identity, "raft-meta.conf", "configuration", true, TestHooks.NONE.disk());
    }

    static List<MetadataCopy> all(Identity identity) {
        return List.of(vote(identity), configuration(identity));
    }

    private static MetadataCopy of(
            Identity identity,
            String original,
            String copy,
            boolean isConfiguration,
            TestHooks.Disk disk) {
        return new MetadataCopy(
                identity.logDirectory().resolve("current").resolve(original),
                identity.raftDirectory().resolveSibling(copy),
                isConfiguration,
                disk);
    }

    /// Copies the original. Call this before anything relies on its content.
    synchronized void save() throws IOException {
        if (!Files.exists(original)) {
            return;
        }
        save(Files.readAllBytes(original));
    }

    /// Saves `bytes` as the copy, whatever the original contains.
    synchronized void save(byte[] bytes) throws IOException {
        var content = form.read(bytes).orElseThrow(() -> new IOException(original + " is damaged"));
        if (kept != null && isCovered(content, kept)) {
            return;
        }
        if (isConfiguration) {
            DurableFiles.replace(copy, bytes);
            kept = content;
        } else {
            writeVote(content);
        }
    }

    /// Every leader begins its term by repeating the configuration, which needs no new copy. A
    /// higher term covers a vote, because a member never votes in a term below its own.
    private boolean isCovered(Content content, Content saved) {
        return isConfiguration
                ? Objects.equals(content.members, saved.members)
                : !saved.forgets(content);
    }

    /// Saves a vote that Ratis is about to consider, so that both files are synced at the same
    /// time. No vote was sent in a term above the copy's, so a vote that is then refused only keeps
    /// a restarted member from voting in that term.
    synchronized void anticipate(long term, String candidate) throws IOException {
        if (kept != null && term > kept.number) {
            writeVote(new Content(term, candidate, null));
        }
    }

    private void writeVote(Content vote) throws IOException {
        var text = "term=%s\nvotedFor=%s\n".formatted(vote.number, vote.vote);
        var sector = (text + "\n".repeat(SECTOR_BYTES - text.length())).getBytes(US_ASCII);
        boolean isInPlace = kept != null;
        kept = null;
        if (isInPlace) {
            try (var file = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                if (file.write(ByteBuffer.wrap(sector)) != SECTOR_BYTES) {
                    throw new IOException(copy + " was written in part");
                }
                disk.sync(file);
            }
        } else {
            DurableFiles.replace(copy, sector);
        }
        kept = vote;
    }

    /// Restores a damaged original from the copy. Call this before Ratis reads the original.
    synchronized void restore() throws IOException {
        if (!Files.exists(copy)) {
            forgetDamaged();
            return;
        }
        var bytes = Files.readAllBytes(copy);
        var last = form.read(bytes);
        if (last.isEmpty()) {
            throw new IOException(copy + " is damaged: " + CannotStartException.REPLACE);
        }
        if (!Files.isDirectory(current())) {
            return;
        }
        var found =
                Files.exists(original)
                        ? form.read(Files.readAllBytes(original))
                        : Optional.<Content>empty();
        if (found.isEmpty() || found.get().forgets(last.get())) {
            LOG.warn("{} was damaged or out of date, and is restored from its copy", original);
            DurableFiles.replace(original, bytes);
            found = last;
        }
        if (!isConfiguration) {
            raiseToLog(found.get().number);
        }
    }

    /// Raises the stored term to that of the log's last entry, so that a leader of an earlier term
    /// cannot overwrite the entry.
    private void raiseToLog(long term) throws IOException {
        long logged = SegmentFile.lastTerm(current());
        if (logged > term) {
            LOG.warn("{} has term {}, the log has {}: the log's is used", original, term, logged);
            DurableFiles.replace(
                    original,
                    "term=%d\nvotedFor=\n".formatted(logged).getBytes(StandardCharsets.UTF_8));
        }
    }

    private Path current() {
        return Objects.requireNonNull(original.getParent());
    }

    /// Deletes a damaged configuration file that has no copy. It held the first configuration,
    /// which is still in the log. A vote always has a copy.
    private void forgetDamaged() throws IOException {
        if (isConfiguration
                && Files.exists(original)
                && form.read(Files.readAllBytes(original)).isEmpty()) {
            LOG.warn("{} was cut off: the log has what it said", original);
            Files.delete(original);
            DurableFiles.syncDirectory(current());
        }
    }

    /// Returns the configuration in the copy, unless the copy is missing or damaged.
    synchronized Optional<RaftConfigurationProto> savedMembers() throws IOException {
        return Files.exists(copy)
                ? form.read(Files.readAllBytes(copy)).map(Content::members)
                : Optional.empty();
    }

    /// Returns the term in the original, or 0 if it is missing or damaged.
    synchronized long number() throws IOException {
        return Files.exists(original)
                ? form.read(Files.readAllBytes(original)).map(Content::number).orElse(0L)
                : 0;
    }

    private static Optional<Content> vote(byte[] bytes) throws IOException {
        var properties = new Properties();
        try {
            properties.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
            long term = Long.parseLong(properties.getProperty("term", "none"));
            return Optional.ofNullable(properties.getProperty("votedFor"))
                    .map(votedFor -> new Content(term, votedFor, null));
        } catch (IllegalArgumentException e) {
            LOG.debug("no vote in {}", properties, e);
            return Optional.empty();
        }
    }

    private static Optional<Content> configuration(byte[] bytes) {
        try {
            var entry = LogEntryProto.parseFrom(bytes);
            return entry.hasConfigurationEntry()
                    ? Optional.of(new Content(entry.getIndex(), "", entry.getConfigurationEntry()))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            LOG.debug("no configuration", e);
            return Optional.empty();
        }
    }

    private interface Form {

        /// Parses the file. Returns nothing if it is truncated.
        Optional<Content> read(byte[] bytes) throws IOException;
    }

    /// @param number the term, or the configuration's log index; it never decreases
    /// @param vote the vote in this term, empty if none
    /// @param members null in a vote
    private record Content(long number, String vote, @Nullable RaftConfigurationProto members) {

        boolean forgets(Content kept) {
            boolean isOtherVote = !kept.vote.isEmpty() && !vote.equals(kept.vote);
            return number < kept.number || (number == kept.number && isOtherVote);
        }
    }
}
