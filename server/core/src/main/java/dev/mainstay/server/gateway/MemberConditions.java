package dev.mainstay.server.gateway;

import com.google.common.collect.Comparators;
import dev.mainstay.consensus.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// What this node knows about the condition of each member, itself included. No method blocks.
public interface MemberConditions {

    /// The conditions on a node that has no other members.
    MemberConditions NONE = new MemberConditions() {};

    /// The commands `mainstay` and `etcdctl` wait five seconds for the node that asks.
    Duration BUSY_ANSWER_TIME = Duration.ofSeconds(4);

    /// Returns whether `member` is clearly worse than a majority of the voters, so that clients
    /// should use another node. This is a hint that is seconds old, and proves nothing.
    default boolean isImpaired(MemberId member) {
        return false;
    }

    /// Returns whether `member` has answered on no port for seconds.
    default boolean isSilent(MemberId member) {
        return false;
    }

    /// Returns whether `member` has reported in the last two seconds that it serves clients.
    default boolean isServing(MemberId member) {
        return false;
    }

    /// Returns whether `member` is alive, but a call to it waits long for a processor there or
    /// here.
    default boolean isBusy(MemberId member) {
        return false;
    }

    /// Returns how long to wait for an answer of `member`. A busy member gets more than the usual
    /// time, or else it would count as down.
    default Duration answerTime(MemberId member, Duration usual) {
        return isBusy(member) ? Comparators.max(usual, BUSY_ANSWER_TIME) : usual;
    }

    /// Returns [#isImpaired] of this node.
    default boolean isSelfImpaired() {
        return false;
    }

    /// Returns whether this node's threads have lately waited long for a processor, whatever the
    /// condition of the other members.
    default boolean isSelfStarved() {
        return false;
    }

    /// Returns whether `member` answers, but would be of no use in a majority: it is far slower
    /// than the others, its disk hangs, or new connections to it or from it fail.
    default boolean isUnreliable(MemberId member) {
        return false;
    }

    /// Describes the lasting faults and the warnings of all members that answer.
    default List<String> problems() {
        return List.of();
    }

    /// Returns whether `member` is clearly slower than a majority of the voters now. Unlike
    /// [#isImpaired], this counts a delay that is slight or has just begun.
    default boolean isSlow(MemberId member) {
        return false;
    }

    /// Returns whether the round trips of `member` have clearly grown, unlike those of a majority.
    default boolean hasSlowNetwork(MemberId member) {
        return false;
    }

    /// Returns [#hasSlowNetwork] of this node.
    default boolean isOwnNetworkSlow() {
        return false;
    }

    /// Adds a check of this node, which runs every second and must not block. It returns warnings
    /// that `ha.health` shows on every member, each after this node's name.
    default void addCheck(Supplier<List<String>> warnings) {}

    /// Sets each voter's `ha.leader_priority`, by the voter's name.
    default void setLeaderPriorities(Map<String, Integer> byName) {}

    /// Sets how this node knows that its warm-up has not ended, which it tells the other members.
    default void reportWarmup(BooleanSupplier isRunning) {}
}
