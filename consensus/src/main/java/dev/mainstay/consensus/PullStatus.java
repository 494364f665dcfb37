package dev.mainstay.consensus;

import org.jspecify.annotations.Nullable;

/// The status of a node that is no Raft member, and pulls committed entries from another node.
///
/// @param isStandby whether the node belongs to a standby cluster; otherwise it is a cascading
///   replica
/// @param upstream the name of the node that it pulls from; null while it has none
/// @param upstreamAddress the upstream's SQL address; null if it is unknown
/// @param isStreaming whether the entries that a leader commits reach this node now
/// @param isServing whether the node has a state that clients may read
public record PullStatus(
        boolean isStandby,
        @Nullable String upstream,
        @Nullable String upstreamAddress,
        boolean isStreaming,
        boolean isServing) {}
