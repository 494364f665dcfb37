package dev.mainstay.server.cluster;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Downstream;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Members.MemberReport;
import dev.mainstay.server.release.Build;
import dev.mainstay.sql.service.Cluster.Addresses;
import dev.mainstay.sql.service.Cluster.Applied;
import dev.mainstay.sql.service.Cluster.Node;
import dev.mainstay.sql.service.Cluster.ReplicationProgress;
import dev.mainstay.sql.service.Cluster.Sender;
import org.jspecify.annotations.Nullable;

/// Turns the reports of other nodes into the rows of SQL's views. Any thread.
///
/// @param past the recent positions of this node, by which a log index becomes an LSN and an age
record NodeStatuses(Gateway gateway, PositionHistory past) {

    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    Node node(MemberReport report, @Nullable LocalProgress progress) {
        var member = report.member();
        long shown = progress == null ? report.applied() : progress.shown().index();
        var rounded = shown < 0 ? null : past.lsn(shown);
        var build = Build.parse(report.version());
        return new Node(
                member.id().name(),
                report.role(),
                report.term(),
                progress == null ? rounded : (Long) progress.shown().lsn(),
                shown < 0 ? null : lagMicros(shown),
                report.lag(),
                build.version(),
                build.commit(),
                addresses(member),
                !gateway.membership().isReplica(member.id()),
                sender(member.id()),
                progress == null ? null : intake(progress),
                upstream(member.id(), progress));
    }

    private @Nullable Long lagMicros(long index) {
        var since = past.missingSince(index);
        return since == null ? null : (Long) Math.max(0, gateway.clock().micros() - since);
    }

    private ReplicationProgress intake(LocalProgress progress) {
        var applied = progress.applied();
        var flushed = past.lsn(progress.flushed());
        return new ReplicationProgress(
                Math.max(applied.lsn(), flushed == null ? 0 : flushed),
                lagMicros(progress.flushed()),
                progress.stalenessMillis(),
                progress.isCopying(),
                progress.format(),
                new Applied(
                        applied.index() + 1,
                        applied.revision(),
                        applied.lsn(),
                        Math.max(0, progress.committed() - applied.index()),
                        applied.micros() - EPOCH_MICROS),
                progress.rate());
    }

    private @Nullable Sender sender(MemberId member) {
        var feeder = gateway.members().replicationThread(member);
        return feeder == null
                ? null
                : new Sender(feeder.thread(), feeder.startMillis() * 1_000 - EPOCH_MICROS);
    }

    private @Nullable String upstream(MemberId member, @Nullable LocalProgress progress) {
        if (!gateway.isStandbyCluster() && !gateway.membership().isCascading(member)) {
            return null;
        }
        return progress == null ? "" : progress.upstream();
    }

    /// Describes a node of another site by what its stream has reported.
    Node standby(Downstream downstream) {
        var member = downstream.member();
        var status = gateway.status();
        return new Node(
                "standby/" + member.id().name(),
                "standby",
                status.term(),
                downstream.lsn(),
                lagMicros(downstream.index()),
                Math.max(0, status.committed().value() - downstream.index()),
                "",
                null,
                addresses(member),
                false,
                sender(member.id()),
                null,
                status.self().name());
    }

    private static Addresses addresses(Member member) {
        return new Addresses(
                member.sqlAddress(),
                member.grpcAddress(),
                member.raftAddress(),
                member.httpAddress());
    }
}
