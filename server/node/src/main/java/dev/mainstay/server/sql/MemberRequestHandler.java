package dev.mainstay.server.sql;

import dev.mainstay.server.cluster.LeaderHistory;
import dev.mainstay.server.job.Jobs;
import dev.mainstay.sql.execute.parallel.RangeServer;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.monitor.JobView;
import java.util.List;
import java.util.function.Supplier;

/// Answers the requests that the members send to this node. Thread-safe.
///
/// @param progress supplies the answer to [MemberRequest.LogProgress]
record MemberRequestHandler(
        Sessions sessions,
        RangeServer ranges,
        Jobs jobs,
        LeaderHistory leaders,
        Supplier<byte[]> progress) {

    byte[] answer(byte[] encoded) {
        return switch (MemberRequest.decode(encoded)) {
            case MemberRequest.AboutSessions request -> MemberRows.encode(sessions.answer(request));
            case MemberRequest.ScanRange range -> ScanRangeCalls.serve(ranges, range);
            case MemberRequest.JobStates _ -> JobView.report(jobs.statuses());
            case MemberRequest.LogProgress _ -> progress.get();
            case MemberRequest.LeaderSightings _ -> leaders.report();
            case null -> MemberRows.encode(List.of());
        };
    }
}
