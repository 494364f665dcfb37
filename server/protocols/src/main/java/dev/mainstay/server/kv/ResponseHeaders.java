package dev.mainstay.server.kv;

import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.server.gateway.Gateway;
import java.util.concurrent.atomic.AtomicLong;

/// Builds response headers: cluster, member, revision and term. Thread-safe.
///
/// The reported term never decreases, because clients would take the node for one restored from an
/// old disk, and leave it.
final class ResponseHeaders {

    private final Gateway gateway;
    private final long clusterId;
    private final long memberId;
    private final AtomicLong highestTerm = new AtomicLong();

    ResponseHeaders(Gateway gateway) {
        this.gateway = gateway;
        this.clusterId = gateway.clusterId();
        this.memberId = gateway.status().self().number();
    }

    ResponseHeader at(long revision) {
        return start().setRevision(revision).build();
    }

    /// Returns a header with the store's current revision.
    ResponseHeader now() {
        return at(gateway.store().position().revision());
    }

    /// Returns a header for responses about members, which carry no revision.
    ResponseHeader withoutRevision() {
        return start().build();
    }

    /// Returns the header for one operation within a transaction.
    static ResponseHeader ofStep(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private ResponseHeader.Builder start() {
        // The whole status takes the log's lock, which a busy leader should not do for each read.
        long leading = gateway.leadingTerm();
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRaftTerm(raised(leading != 0 ? leading : gateway.status().term()));
    }

    private long raised(long term) {
        long highest = highestTerm.get();
        return term <= highest ? highest : highestTerm.accumulateAndGet(term, Math::max);
    }
}
