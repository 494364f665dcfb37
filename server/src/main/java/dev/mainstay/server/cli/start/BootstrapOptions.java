package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import java.util.List;

/// The group and the identity with which a member without data starts.
///
/// @param group the group's number, never 0
/// @param members the first voters; empty for a member that joins a running group
public record BootstrapOptions(long group, MemberId self, List<Member> members) {

    public BootstrapOptions {
        members = List.copyOf(members);
        if (group == 0) {
            throw new IllegalArgumentException("a group's number is not 0");
        }
    }
}
