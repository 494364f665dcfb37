package dev.mainstay.server.movein;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.movein.SourceSnapshot.Commit;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SourceSnapshotTest {

    /// Each commit ends at an LSN that is written like its transaction's id.
    private static @Nullable String lsn(String snapshot, long... xids) {
        var commits = Arrays.stream(xids).mapToObj(xid -> new Commit(xid, "0/" + xid)).toList();
        return SourceSnapshot.parse(snapshot).lsnAmong(commits);
    }

    @Test
    void theLsn_liesBehindTheLastVisibleCommit() {
        assertThat(lsn("10:14:10,12", 13, 11, 12, 14)).isEqualTo("0/11");
        assertThat(lsn("10:10:", 10)).isEqualTo("0/1");
        assertThat(lsn("10:10:")).isEqualTo("0/1");
    }

    @Test
    void aCommitThatIsVisibleBeforeAnEarlierOne_leavesNoLsn() {
        assertThat(lsn("10:14:10,12", 11, 12, 13)).isNull();
    }

    @Test
    void ids_wrapAround() {
        assertThat(lsn("4294967290:4294967301:4294967290", 4294967295L, 4, 4294967290L, 5))
                .isEqualTo("0/4");
    }
}
