package dev.mainstay.server.group;

import static dev.mainstay.server.group.Client.await;
import static dev.mainstay.server.group.ThreeMembers.clientOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that cannot write its state reports that once, and answers nothing until its process
/// ends.
class HaltTest {

    @TempDir Path root;

    @Test
    void aLeaderThatCannotApply_acknowledgesNothing_andTheOthersTakeOver() throws Exception {
        try (var members = ThreeMembers.started(root)) {
            var broken = members.awaitLeader();
            // After these puts every member has announced itself, so the next entry is the one that
            // fails.
            for (var member : members.running()) {
                clientOf(member).put("key", "before");
            }
            // A follower may acknowledge its put before the leader has applied it.
            assertThat(clientOf(broken).get("key")).isEqualTo("before");
            var digest = broken.digest();
            broken.faults().failWrites();
            var command = clientOf(broken).newPut("key", "after");

            var answer = clientOf(broken).send(command, Client.PATIENCE);
            Await.until("it has said why", () -> broken.lastWords().isPresent());
            Await.until("it leads no longer", () -> !broken.log().status().isLeader());
            var next = members.electOtherThan(broken);

            assertThat(clientOf(next).apply(command).isRepeated()).isTrue();
            assertThat(clientOf(next).get("key")).isEqualTo("after");
            assertThat(answer).isNotDone();
            assertThat(await(clientOf(broken).sendStrict(Duration.ofMillis(300))))
                    .isNotEqualTo(Readiness.READY);
            assertThat(broken.digest()).isEqualTo(digest);
            assertThat(broken.lastWords().orElseThrow())
                    .matches("cannot apply the entry at index \\d+: .+");
        }
    }

    @Test
    void theLastLine_saysWhatIsBehindTheFailure() throws Exception {
        try (var members = ThreeMembers.started(root)) {
            var broken = members.awaitLeader();
            var disk = new IOException("Input/output error");

            broken.gateway()
                    .listener()
                    .failed("cannot write the log", new IOException("not flushed", disk));

            assertThat(broken.lastWords())
                    .contains("cannot write the log: not flushed: Input/output error");
        }
    }

    @Test
    void aFollowerThatCannotApply_answersNothing_andComesBackAfterARestart() throws Exception {
        try (var members = ThreeMembers.started(root)) {
            var leader = members.awaitLeader();
            var broken = members.followersOf(leader).getFirst();
            for (var member : members.running()) {
                clientOf(member).put("key", "before");
            }
            assertThat(clientOf(broken).get("key")).isEqualTo("before");
            broken.faults().failWrites();

            var answer =
                    clientOf(broken).send(clientOf(broken).newPut("key", "after"), Client.PATIENCE);
            Await.until("the others have it", () -> "after".equals(clientOf(leader).get("key")));
            Await.until("it has said why", () -> broken.lastWords().isPresent());

            assertThat(answer).isNotDone();
            assertThat(await(clientOf(broken).sendStrict(Duration.ofMillis(300))))
                    .isNotEqualTo(Readiness.READY);
            members.stop(broken);
            var again = members.start(broken);
            assertThat(clientOf(again).get("key")).isEqualTo("after");
        }
    }
}
