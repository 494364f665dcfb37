package dev.mainstay.server.site;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.consensus.ratis.RaftFiles;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.StoreDirectory;
import dev.mainstay.statemachine.Store;
import dev.mainstay.support.CrashPoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns a standby node into a member of a new Raft group, or a member into a standby node.
///
/// The running node only records the change in the file `role-change`, and restarts. Every start
/// first finishes a recorded change, by steps that can be repeated, so a crash leaves the node in
/// the old role or in the new one.
///
/// @param voters the founders of the Raft group; empty if the node will pull its entries
/// @param following whom the node will follow; null for a voter
/// @param term the term in which the Raft group starts
/// @param keepsState false if the node must fetch the state from its group
public record RoleChange(
        MemberId member,
        long cluster,
        List<Member> voters,
        @Nullable Following following,
        long term,
        boolean keepsState) {

    private static final Logger LOG = LoggerFactory.getLogger(RoleChange.class);
    private static final String FILE = "role-change";
    private static final String STATE = FILE + ".state";
    private static final String SEPARATOR = "---\n";

    public RoleChange {
        assert following == null || voters.isEmpty() : member + " would both vote and pull";
    }

    /// Returns the change of the node that is `standby` among the founders of the newest timeline.
    static RoleChange promoted(
            long cluster,
            MemberId standby,
            Membership founders,
            Epochs epochs,
            boolean keepsState) {
        long timeline = epochs.timelineId();
        var self = SiteIds.promoted(standby, timeline);
        var members = SiteIds.rename(founders, id -> SiteIds.promoted(id, timeline));
        assert members.find(self).isPresent() : standby + " is no founder: " + founders;
        var upstream = members.upstreams().get(self);
        return upstream == null
                ? new RoleChange(
                        self,
                        cluster,
                        members.voters(),
                        null,
                        epochs.promotions().getLast().rank(),
                        keepsState)
                : new RoleChange(
                        self,
                        cluster,
                        List.of(),
                        Following.cascading(upstream, members),
                        0,
                        keepsState);
    }

    static RoleChange demoted(long cluster, MemberId member, Following standby) {
        return new RoleChange(SiteIds.demoted(member), cluster, List.of(), standby, 0, true);
    }

    /// Records the change durably, with a checkpoint of the state. The node goes on from the
    /// checkpoint, because a reader that lingers may keep the old files locked in this process.
    void record(Path directory, Store store) throws IOException {
        DurableFiles.deleteTree(directory.resolve(STATE));
        if (keepsState) {
            var _ = store.flush();
            var _ = store.writeCheckpoint(directory.resolve(STATE));
        }
        CrashPoint.ROLE_STATE_SAVED.reach();
        var text =
                String.join(
                        SEPARATOR,
                        "%s %d %d %s\n".formatted(member, cluster, term, keepsState),
                        MembershipText.format(new Membership(voters, List.of())),
                        following == null ? "" : following.text());
        DurableFiles.replace(directory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
        CrashPoint.ROLE_RECORDED.reach();
    }

    private static RoleChange parse(String text) {
        var parts = text.split("(?m)^" + SEPARATOR, -1);
        var words = parts[0].strip().split(" ", -1);
        return new RoleChange(
                MemberId.parse(words[0]),
                Long.parseLong(words[1]),
                MembershipText.parse(parts[1]).voters(),
                parts[2].isEmpty() ? null : Following.parse(parts[2]),
                Long.parseLong(words[2]),
                Boolean.parseBoolean(words[3]));
    }

    /// Finishes the recorded change of a stopped node, if there is one.
    public static void finish(Path directory) throws IOException, CannotStartException {
        var file = directory.resolve(FILE);
        if (Files.exists(file)) {
            try {
                parse(Files.readString(file)).apply(directory);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new CannotStartException("the file " + file + " is damaged", e);
            }
            Files.delete(file);
            DurableFiles.syncDirectory(directory);
        }
        DurableFiles.deleteTree(directory.resolve(STATE));
    }

    private void apply(Path directory) throws IOException, CannotStartException {
        boolean isStandby = following != null && following.isStandby();
        LOG.info("becomes {} of {}", member, isStandby ? "a standby cluster" : "the new primary");
        RaftFiles.erase(directory);
        CrashPoint.ROLE_LOG_ERASED.reach();
        var identity = Identity.reassign(directory, new Bootstrap(member, cluster, voters));
        CrashPoint.ROLE_REASSIGNED.reach();
        var state = directory.resolve(STATE);
        if (!keepsState) {
            Files.createDirectories(state);
        }
        if (Files.exists(state)) {
            StoreDirectory.open(directory).adopt(state);
        }
        CrashPoint.ROLE_STATE_ADOPTED.reach();
        // A promoted node keeps its pulled entries, from which the other nodes catch up.
        if (isStandby || !keepsState) {
            DurableFiles.deleteTree(identity.pulledDirectory());
        }
        if (following == null) {
            RaftFiles.startIn(identity, term);
        }
        FollowFile.write(directory, following);
        CrashPoint.ROLE_APPLIED.reach();
    }
}
