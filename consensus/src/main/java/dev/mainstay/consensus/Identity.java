package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// The member and group that a data directory belongs to, stored as the file `identity` beside the
/// log.
///
/// A member that has forgotten its votes must never return under its old id, because elections and
/// the read index rely on those votes. So the file, the log and the state are checked against each
/// other: a member does not start without its log, or with a state that has another disk id.
public final class Identity {

    /// This file exists on a node that is no Raft member, and says whom the node follows.
    public static final String FOLLOW_FILE = "follow";

    /// This file says how far a Raft member has applied its log. Releases up to 0.4 do not update
    /// the file, but delete every name that begins with `db.`, so it is never out of date.
    public static final String APPLIED_FILE = "db.applied";

    /// The copy of [#APPLIED_FILE] that survives a loss of power.
    public static final String SYNCED_APPLIED_FILE = APPLIED_FILE + ".synced";

    private static final String FILE = "identity";

    /// This file exists once the group has removed the member. Its text is for the operator.
    private static final String REMOVED = "removed";

    /// "Mainstay" in ASCII: the upper half of every group's UUID.
    private static final long GROUP_UUID_HIGH = 0x4d61_696e_7374_6179L;

    private final Path directory;
    private final MemberId member;
    private final long group;
    private final long diskId;
    private final List<Member> founders;
    private final boolean isNew;

    private Identity(Path directory, Bootstrap who, long diskId, boolean isNew) {
        this.directory = directory;
        this.member = who.member();
        this.group = who.group();
        this.founders = who.voters();
        this.diskId = diskId;
        this.isNew = isNew;
    }

    /// Reads the directory's identity, or creates one from its `bootstrap` file. Call this before
    /// opening anything else.
    public static Identity claim(Path directory) throws CannotStartException {
        try {
            return read(directory);
        } catch (IOException e) {
            throw new CannotStartException("cannot read the identity in " + directory, e);
        }
    }

    /// Returns the group of the member in this directory, or nothing if no member has completed its
    /// first start there.
    public static OptionalLong groupOf(Path directory) throws IOException {
        return of(directory).stream().mapToLong(identity -> identity.group).findAny();
    }

    /// Returns the present id of that member, which changes when its site changes sides.
    public static Optional<MemberId> memberOf(Path directory) throws IOException {
        return of(directory).map(Identity::member);
    }

    private static Optional<Identity> of(Path directory) throws IOException {
        var file = directory.resolve(FILE);
        if (!Files.exists(file) || Files.exists(directory.resolve(Bootstrap.FILE))) {
            return Optional.empty();
        }
        try {
            return Optional.of(load(directory, file, List.of(), false));
        } catch (CannotStartException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Identity read(Path directory) throws IOException, CannotStartException {
        var file = directory.resolve(FILE);
        var permission = directory.resolve(Bootstrap.FILE);
        if (isRemoved(directory)) {
            throw new CannotStartException(
                    "%s. To bring the node back, empty %s and start it with --join or cluster.peers"
                            .formatted(Files.readString(directory.resolve(REMOVED)), directory));
        }
        if (!Files.exists(permission)) {
            if (!Files.exists(file)) {
                throw new CannotStartException(
                        directory
                                + " belongs to no member: neither 'identity' nor 'bootstrap' is"
                                + " there. Is the volume mounted? A new member starts with --join,"
                                + " the first of a new cluster with --init. Both need an empty"
                                + " directory.");
            }
            var known = load(directory, file, founders(directory), false);
            if (!known.hasLog()) {
                throw new CannotStartException(
                        "the log of "
                                + known.member
                                + " is gone from "
                                + directory
                                + ": it must not return under its old id, "
                                + CannotStartException.REPLACE);
            }
            return known;
        }
        var bootstrap = Bootstrap.read(permission);
        if (Files.exists(file)) {
            // The first start was interrupted before it consumed the bootstrap file.
            var known = load(directory, file, bootstrap.voters(), true);
            if (!known.member.equals(bootstrap.member()) || known.group != bootstrap.group()) {
                throw new CannotStartException(
                        directory
                                + " already belongs to "
                                + known.member
                                + ": 'bootstrap' there is for "
                                + bootstrap.member());
            }
            return known;
        }
        var fresh = new Identity(directory, bootstrap, new SecureRandom().nextLong(), true);
        if (fresh.hasLog()) {
            throw new CannotStartException(
                    directory + " holds a log but no 'identity': it is not an empty directory");
        }
        DurableFiles.replace(file, fresh.text().getBytes(StandardCharsets.UTF_8));
        return fresh;
    }

    private static List<Member> founders(Path directory) throws IOException, CannotStartException {
        var usedUp = directory.resolve(Bootstrap.FOUNDERS);
        return Files.exists(usedUp) ? Bootstrap.read(usedUp).voters() : List.of();
    }

    private static Identity load(Path directory, Path file, List<Member> founders, boolean isNew)
            throws IOException, CannotStartException {
        try {
            var lines = Files.readAllLines(file);
            var who =
                    new Bootstrap(
                            MemberId.parse(Bootstrap.value(lines, 0, "member")),
                            HexFormat.fromHexDigitsToLong(Bootstrap.value(lines, 1, "group")),
                            founders);
            var disk = HexFormat.fromHexDigitsToLong(Bootstrap.value(lines, 2, "disk"));
            return new Identity(directory, who, disk, isNew);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new CannotStartException("the file " + file + " is damaged", e);
        }
    }

    private String text() {
        var hex = HexFormat.of();
        return "member %s\ngroup %s\ndisk %s\n"
                .formatted(member, hex.toHexDigits(group), hex.toHexDigits(diskId));
    }

    /// Checks the disk id that the state has recorded. A new member's state has none yet.
    public void checkDisk(OptionalLong recorded) throws CannotStartException {
        if (recorded.isEmpty() && isNew) {
            return;
        }
        if (recorded.isEmpty() || recorded.getAsLong() != diskId) {
            throw new CannotStartException(
                    "the state in "
                            + directory
                            + " is not that of "
                            + member
                            + ": disk id "
                            + HexFormat.of().toHexDigits(diskId)
                            + " expected, "
                            + (recorded.isEmpty()
                                    ? "none"
                                    : HexFormat.of().toHexDigits(recorded.getAsLong()))
                            + " found");
        }
    }

    /// Consumes the bootstrap file. Call this after the log exists and [#logDirectories] are
    /// synced, and before the first vote.
    public void consumeBootstrap() throws IOException {
        var permission = directory.resolve(Bootstrap.FILE);
        if (Files.exists(permission)) {
            Files.move(
                    permission,
                    directory.resolve(Bootstrap.FOUNDERS),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.syncDirectory(directory);
        }
    }

    /// Gives the directory of a stopped node to a member that has never run, and keeps the disk id,
    /// so that the new member starts from the state that is there. The caller has deleted the old
    /// member's Raft log. Repeating this after a crash is safe.
    public static Identity reassign(Path directory, Bootstrap who)
            throws IOException, CannotStartException {
        var file = directory.resolve(FILE);
        var next =
                new Identity(directory, who, load(directory, file, List.of(), false).diskId, true);
        Files.deleteIfExists(directory.resolve(Bootstrap.FOUNDERS));
        who.write(directory);
        DurableFiles.replace(file, next.text().getBytes(StandardCharsets.UTF_8));
        return next;
    }

    /// Returns whether the group has removed the member that owns this directory.
    public static boolean isRemoved(Path directory) {
        return Files.exists(directory.resolve(REMOVED));
    }

    /// Records that the group has removed this member, so that the directory never starts again.
    /// Otherwise the member would wait for ever to be added, since nobody contacts it any more.
    public void retire() throws IOException {
        var why = member + " was removed from its group";
        DurableFiles.replace(directory.resolve(REMOVED), why.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the directory of this group's log.
    public Path logDirectory() {
        return raftDirectory().resolve(groupUuid().toString());
    }

    /// Returns the directory with the log segments and the vote.
    public Path currentDirectory() {
        return logDirectory().resolve("current");
    }

    /// Returns the directories on the path to the log, innermost first. All must be synced before a
    /// new log is durable.
    public List<Path> logDirectories() {
        return List.of(currentDirectory(), logDirectory(), raftDirectory(), directory);
    }

    public Path raftDirectory() {
        return directory.resolve("raft");
    }

    public UUID groupUuid() {
        return new UUID(GROUP_UUID_HIGH, group);
    }

    /// Returns the directory of the [EntryFiles] of a node that pulls its entries.
    public Path pulledDirectory() {
        return directory.resolve("pulled");
    }

    /// Returns the directory that holds this node's entries, whether or not it is a Raft member.
    public Path entryDirectory() {
        return Files.exists(directory.resolve(FOLLOW_FILE))
                ? pulledDirectory()
                : currentDirectory();
    }

    /// Returns whether the directory has a Raft log, or the entries of a node that never votes.
    public boolean hasLog() {
        return Files.exists(currentDirectory().resolve("raft-meta"))
                || (Files.exists(directory.resolve(FOLLOW_FILE))
                        && Files.exists(pulledDirectory()));
    }

    public Path directory() {
        return directory;
    }

    public MemberId member() {
        return member;
    }

    public long group() {
        return group;
    }

    /// Returns the random id that this data directory got at its first use. The state records it
    /// too.
    public long diskId() {
        return diskId;
    }

    /// Returns the group's first voters, or an empty list for a member that joined later.
    public List<Member> founders() {
        return founders;
    }

    /// Returns whether this is the first start, at which the state may have no disk id yet.
    public boolean isNew() {
        return isNew;
    }
}
