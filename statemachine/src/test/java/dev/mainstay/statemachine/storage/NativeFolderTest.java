package dev.mainstay.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A missing folder stands for one that is mounted noexec: a test cannot mount.
class NativeFolderTest {

    @Test
    void anUnusableFolder_isPassedOver_orNamedWithTheRemedy(@TempDir Path folder)
            throws IOException {
        var unusable = folder.resolve("missing");

        assertThat(RocksLibrary.executableFolder(List.of(unusable, folder))).hasParent(folder);
        assertThatThrownBy(() -> RocksLibrary.executableFolder(List.of(unusable)))
                .hasMessageContainingAll(unusable.toString(), "ROCKSDB_SHAREDLIB_DIR");
    }
}
