package dev.mainstay.server.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.group.StoreDirectory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSeedingTest {

    private static final MemberId SELF = new MemberId("n0", 5);
    private static final Bootstrap WHO =
            new Bootstrap(SELF, 7, List.of(new Member(SELF, "h:1", "h:2", "h:3", "h:4")));

    @TempDir private Path directory;

    @Test
    void aFinishedDirectory_startsAsTheFirstMember_withTheStateThatWasPutThere() throws Exception {
        try (var seeding = new ClusterSeeding(directory)) {
            StateImage.open(seeding.image()).close();
            seeding.finish(WHO);
        }
        var identity = Identity.claim(directory);
        assertThat(identity.member()).isEqualTo(SELF);
        assertThat(identity.isNew()).isTrue();
        identity.checkDisk(StoreDirectory.diskId(directory));
        assertThat(StoreDirectory.open(directory).current()).isDirectory();
    }

    @Test
    void oneThatWasGivenUp_isAsItWas() throws Exception {
        try (var seeding = new ClusterSeeding(directory)) {
            StateImage.open(seeding.image()).close();
        }
        assertThat(directory).isEmptyDirectory();
    }
}
