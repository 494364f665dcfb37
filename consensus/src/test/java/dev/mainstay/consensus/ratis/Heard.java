package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Records the calls to a member's listener. Any thread.
public final class Heard implements LogListener {

    private final Map<String, Object> last = new ConcurrentHashMap<>();
    private final List<Membership> memberships = new CopyOnWriteArrayList<>();

    @Override
    public void leaderChanged(@Nullable MemberId leader, long term) {
        last.put("leader", Optional.ofNullable(leader));
    }

    @Override
    public void leadershipReady(long term) {
        last.put("ready", term);
    }

    @Override
    public void leadershipLost() {
        last.put("lost", true);
    }

    @Override
    public void membershipChanged(Membership membership) {
        memberships.add(membership);
    }

    @Override
    public void removed() {
        last.put("removed", true);
    }

    @Override
    public void failed(String reason, @Nullable Throwable cause) {
        last.put("failed", reason);
    }

    /// Returns all memberships that the listener was told, in their order.
    public List<Membership> memberships() {
        return memberships;
    }

    public boolean isRemoved() {
        return last.containsKey("removed");
    }

    public boolean hasLostLeadership() {
        return last.containsKey("lost");
    }

    public long readyTerm() {
        return (Long) last.getOrDefault("ready", -1L);
    }

    public Optional<String> failure() {
        return Optional.ofNullable((String) last.get("failed"));
    }
}
