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
    private final AtomicLong highestTerm = new AtomicLong();

    ResponseHeaders(Gateway gateway) {
        this.gateway = gateway;
        this.clusterId = gateway.clusterId();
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
        var status = gateway.status();
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(status.self().number())
                .setRaftTerm(raised(status.term()));
    }

    private long raised(long term) {
        long highest = highestTerm.get();
        return term <= highest ? highest : highestTerm.accumulateAndGet(term, Math::max);
    }
}
