package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.ReplicationThread;

/// A node that pulls committed entries from this node, as far as it has reported.
///
/// @param isStandby whether the node belongs to another site, and so is no member here
/// @param index the last index that the node has on disk and has applied; `lsn` is its LSN there
public record Downstream(
        Member member, boolean isStandby, ReplicationThread sender, long index, long lsn) {}
