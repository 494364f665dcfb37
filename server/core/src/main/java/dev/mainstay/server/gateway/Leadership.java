package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// This node's latest knowledge of the leader and the members. Written by the log's callbacks, read
/// by every request.
final class Leadership {

    private record View(boolean leads, @Nullable MemberId leader, Membership members) {}

    private volatile View view = new View(false, null, Membership.NONE);

    boolean isLeading() {
        return view.leads;
    }

    Optional<Member> leader() {
        var now = view;
        return now.leader == null ? Optional.empty() : now.members.find(now.leader);
    }

    synchronized void setLeader(@Nullable MemberId leader) {
        view = new View(view.leads, leader, view.members);
    }

    synchronized void startLeading() {
        view = new View(true, view.leader, view.members);
    }

    synchronized void stopLeading() {
        view = new View(false, view.leader, view.members);
    }

    synchronized void setMembers(Membership members) {
        view = new View(view.leads, view.leader, members);
    }
}
