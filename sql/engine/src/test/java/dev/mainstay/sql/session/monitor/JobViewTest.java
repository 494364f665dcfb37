package dev.mainstay.sql.session.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.service.JobStatus;
import dev.mainstay.sql.service.JobStatus.State;
import dev.mainstay.sql.session.MemberRows;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What `ha.jobs` and `ha.health` show of a job's error, and to whom.
class JobViewTest {

    private static final JobStatus.Failure ERROR = new JobStatus.Failure(1, "22P02", "a secret");

    private final byte[] report =
            JobView.report(List.of(job("lasting", State.FAILING), job("passing", State.RETRYING)));

    private static JobStatus job(String name, State state) {
        return new JobStatus(name, false, state, 1, 1, 0, 1, 1, ERROR, List.of());
    }

    @Test
    void anError_isShownOnlyToSuperusers() {
        assertThat(JobView.visible(MemberRows.decode(report), true).getFirst())
                .containsEntry("error", "a secret");
        assertThat(JobView.visible(MemberRows.decode(report), false).getFirst())
                .containsEntry("sqlstate", "22P02")
                .containsEntry("error", "<insufficient privilege>");
    }

    @Test
    void health_showsTheFindingsOfAJobThatWorks() {
        var job =
                new JobStatus(
                        "watch",
                        false,
                        State.IDLE,
                        1,
                        1,
                        1,
                        0,
                        0,
                        null,
                        List.of("a is late", "b too"));

        assertThat(JobView.problems(Map.of("n0", JobView.report(List.of(job)))))
                .containsExactly("a is late; b too");
    }

    @Test
    void health_namesTheFailuresThatLast_withoutTheirErrors() {
        var ofOlderBuild = MemberRows.encode(List.of());

        var problems = JobView.problems(Map.of("n0", ofOlderBuild, "n1", report));

        assertThat(problems).containsExactly("the job \"lasting\" is failing on n1: see ha.jobs");
    }
}
