package dev.mainstay.server.site;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.group.Ancestry;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuccessorNoticeTest {

    private static final String ADDRESS = "db1:7401";

    private final Ancestry recovered = Ancestry.NONE.child(1, true, 5_000);

    private static boolean succeeds(Ancestry theirs, long cluster, Ancestry own) {
        return SuccessorNotice.parse(SuccessorNotice.of(theirs, "n0", ADDRESS).text())
                .succeeds(cluster, own, ADDRESS);
    }

    @Test
    void aCluster_succeedsAllItsAncestors_evenIfTheClockWentBack() {
        var restored = recovered.child(2, false, 1_000);

        assertThat(succeeds(restored, 1, Ancestry.NONE)).isTrue();
        assertThat(succeeds(restored, 2, recovered)).isTrue();
        assertThat(succeeds(recovered, 3, restored)).as("its parent").isFalse();
        assertThat(succeeds(restored, 3, restored)).as("itself").isFalse();
        assertThat(succeeds(restored, 9, Ancestry.NONE)).as("a stranger").isFalse();
        assertThat(succeeds(Ancestry.NONE, 3, restored)).as("the original").isFalse();
    }

    @Test
    void theRestoreOfAnOlderBackup_succeedsTheClusterThatRanLast() {
        var restored = Ancestry.NONE.child(1, false, 9_000);

        assertThat(succeeds(restored, 2, recovered)).isTrue();
        assertThat(succeeds(recovered, 3, restored)).isFalse();
    }

    @Test
    void aNotice_countsOnlyAtItsOwnAddress_andOnlyUnchanged() {
        var text = SuccessorNotice.of(recovered, "n0", "DB1:7401").text();

        assertThat(SuccessorNotice.parse(text).succeeds(1, Ancestry.NONE, ADDRESS)).isTrue();
        assertThat(SuccessorNotice.parse(text).succeeds(1, Ancestry.NONE, "db2:7401")).isFalse();
        for (var other :
                List.of(text.replace(" 5000 ", " 6000 "), "", "HTTP/1.1 400 Bad Request")) {
            assertThat(SuccessorNotice.parse(other).succeeds(1, Ancestry.NONE, ADDRESS)).isFalse();
        }
    }
}
