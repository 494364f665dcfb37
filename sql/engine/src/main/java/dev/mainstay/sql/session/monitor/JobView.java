package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.service.JobStatus;
import dev.mainstay.sql.session.MemberRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds `ha.jobs`, and what `ha.health` says about jobs, from the reports of the members.
public final class JobView {

    private static final long EPOCH_MILLIS = 946_684_800_000L;

    private JobView() {}

    /// Returns the answer to [MemberRequest.JobStates].
    public static byte[] report(List<JobStatus> jobs) {
        return MemberRows.encode(jobs.stream().map(JobView::row).toList());
    }

    private static Map<String, @Nullable Object> row(JobStatus job) {
        var row = new HashMap<String, @Nullable Object>();
        row.put("name", job.name());
        row.put("runs_on", job.isOnLeader() ? "leader" : "every node");
        row.put("state", job.state().name().toLowerCase(Locale.ROOT));
        row.put("needs_attention", job.state().needsAttention());
        row.put("last_run", moment(job.lastRun()));
        row.put("last_run_ms", job.lastRun() == 0 ? null : job.lastNanos() / 1e6);
        row.put("last_success", moment(job.lastSuccess()));
        row.put("failures", job.failures());
        row.put("failing_since", moment(job.failingSince()));
        row.put("findings", job.findings().isEmpty() ? null : String.join("; ", job.findings()));
        var error = job.lastError();
        if (error != null) {
            row.put("last_failure", moment(error.at()));
            row.put("sqlstate", error.code());
            row.put("error", error.message());
        }
        return row;
    }

    private static @Nullable Long moment(long millis) {
        return millis == 0 ? null : (millis - EPOCH_MILLIS) * 1_000;
    }

    /// Hides the errors from all but superusers. An error can quote a value of any table of any
    /// database, whatever its privileges and policies are.
    static List<Map<String, @Nullable Object>> visible(
            List<Map<String, @Nullable Object>> rows, boolean isSuperuser) {
        if (!isSuperuser) {
            rows.forEach(row -> row.replace("error", "<insufficient privilege>"));
        }
        return rows;
    }

    /// Returns a sentence for each job that needs attention, and the jobs' findings. Every role may
    /// read the sentences.
    ///
    /// @param replies the [#report] of each member
    static List<String> problems(Map<String, byte[]> replies) {
        var problems = new ArrayList<String>();
        for (var reply : replies.entrySet()) {
            var member = reply.getKey();
            for (var job : MemberRows.decode(reply.getValue())) {
                if (job.get("findings") instanceof String findings) {
                    problems.add(findings);
                }
                if (Boolean.TRUE.equals(job.get("needs_attention"))) {
                    problems.add(
                            "the job \"%s\" is %s on %s: see ha.jobs"
                                    .formatted(job.get("name"), job.get("state"), member));
                }
            }
        }
        return problems.stream().distinct().toList();
    }
}
