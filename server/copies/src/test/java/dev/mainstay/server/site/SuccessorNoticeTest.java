package dev.mainstay.server.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.site.SuccessorNotice.Question;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuccessorNoticeTest {

    private static final Question QUESTION = new Question("db1:7401", "a nonce");
    private static final String SECRET = ClusterSecret.random();

    private final Epochs recovered = child(Epochs.NONE, 1, Epoch.Cause.RECOVERY, 5_000);

    private static Epochs child(Epochs own, long parent, Epoch.Cause cause, long rank) {
        return own.then(new Epoch(own.number() + 1, cause, 0, parent, rank, LogPosition.NONE, 0));
    }

    private static SuccessorNotice notice(Epochs theirs, String secret) {
        return SuccessorNotice.parse(SuccessorNotice.of(theirs, secret, "n0", QUESTION).text());
    }

    private static boolean succeeds(Epochs theirs, long cluster, Epochs own) {
        return notice(theirs, SECRET).succeeds(cluster, own, QUESTION);
    }

    @Test
    void aCluster_succeedsAllItsAncestors_unlessItIsACopy() {
        var restored = child(recovered, 2, Epoch.Cause.RESTORE, 5_001);
        var copy = child(recovered, 2, Epoch.Cause.COPY, 5_001);

        assertThat(succeeds(restored, 1, Epochs.NONE)).isTrue();
        assertThat(succeeds(restored, 2, recovered)).isTrue();
        assertThat(succeeds(recovered, 3, restored)).as("its parent").isFalse();
        assertThat(succeeds(restored, 3, restored)).as("itself").isFalse();
        assertThat(succeeds(restored, 9, Epochs.NONE)).as("a stranger").isFalse();
        assertThat(succeeds(Epochs.NONE, 3, restored)).as("the original").isFalse();
        assertThat(notice(copy, SECRET)).isEqualTo(SuccessorNotice.NONE);
        assertThat(succeeds(restored, 4, copy)).as("a copy").isFalse();
    }

    @Test
    void theRestoreOfAnOlderBackup_succeedsTheClusterThatRanLast() {
        var restored = child(Epochs.NONE, 1, Epoch.Cause.RESTORE, 9_000);

        assertThat(succeeds(restored, 2, recovered)).isTrue();
        assertThat(succeeds(recovered, 3, restored)).isFalse();
    }

    @Test
    void aNotice_countsOnlyForItsOwnQuestion_andOnlyUnchanged() {
        var notice = notice(recovered, SECRET);
        var text = notice.text();

        assertThat(notice.isSignedWith(SECRET, new Question("DB1:7401", "a nonce"))).isTrue();
        for (var other :
                List.of(new Question("db2:7401", "a nonce"), new Question("db1:7401", "another"))) {
            assertThat(notice.succeeds(1, Epochs.NONE, other)).isFalse();
            assertThat(notice.isSignedWith(SECRET, other)).isFalse();
        }
        for (var other :
                List.of(
                        text.replace(" 5000 ", " 6000 "),
                        text.replace(" " + SuccessorNotice.ESTABLISHED + " ", " 8 "),
                        text.replace(" true ", " false "),
                        "",
                        "HTTP/1.1 400 Bad Request from a proxy")) {
            assertThat(SuccessorNotice.parse(other).succeeds(1, Epochs.NONE, QUESTION)).isFalse();
            assertThat(SuccessorNotice.parse(other).isSignedWith(SECRET, QUESTION)).isFalse();
        }
    }

    @Test
    void theClustersId_makesAClaim_butNoProof() {
        for (var secret : List.of("", ClusterSecret.random())) {
            var notice = notice(recovered, secret);

            assertThat(notice.succeeds(1, Epochs.NONE, QUESTION)).isTrue();
            assertThat(notice.isSignedWith(SECRET, QUESTION)).isFalse();
            assertThat(notice.isSignedWith("", QUESTION)).isFalse();
        }
    }
}
