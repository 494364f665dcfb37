package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads the Raft files of a stopped node, and prepares them for a change of its role.
public final class RaftFiles {

    private RaftFiles() {}

    /// Returns the members that the node last knew. Changes no file.
    public static List<Member> members(Identity identity) throws IOException {
        return MetadataCopy.configuration(identity)
                .savedMembers()
                .map(saved -> RatisTypes.membership(saved).members())
                .orElse(identity.founders());
    }

    /// Deletes the log, the vote and the configuration. The member that they belonged to must never
    /// run again.
    public static void erase(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(Identity.APPLIED_FILE));
        Files.deleteIfExists(directory.resolve(Identity.SYNCED_APPLIED_FILE));
        for (var name : List.of("raft", "vote", "configuration", "adopted", "incoming")) {
            DurableFiles.deleteTree(directory.resolve(name));
        }
        DurableFiles.syncDirectory(directory);
    }

    /// Makes a member that has never run start in `term`, so that the terms of its group go on from
    /// those in its state.
    public static void startIn(Identity identity, long term) throws IOException {
        Files.createDirectories(identity.currentDirectory());
        var vote = "term=%d\nvotedFor=\n".formatted(term).getBytes(StandardCharsets.UTF_8);
        DurableFiles.replace(identity.currentDirectory().resolve("raft-meta"), vote);
        for (var directory : identity.logDirectories()) {
            DurableFiles.syncDirectory(directory);
        }
    }
}
