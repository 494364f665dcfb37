package dev.mainstay.server.node.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.node.InProcessNode;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens a data directory, a backup and an archive that release 0.5 wrote, with the features of
/// format 5. The script `/formats/make` has filled them from the files in `/formats/5`.
class FormatFiveTest {

    @TempDir private Path folder;

    private ReleasedFiles released;

    @BeforeEach
    void configure() throws Exception {
        released = new ReleasedFiles(5, folder, InProcessNode.configure(folder, "n0"));
    }

    @Test
    void theDataDirectory_opensWhole() throws Exception {
        OldData.unpack("/formats/5/data.zip", folder.resolve("n0"));
        checkWhole(false, "1");
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Tag("recovery")
    void theBackup_restoresWhole() throws Exception {
        released.restoreBackup();
        checkWhole(true, "1");
    }

    @Test
    void theArchive_verifies_andRestoresWholeToAPointInItsLog() throws Exception {
        released.restoreArchive();
        checkWhole(true, "0");
    }

    /// @param mistakes the number of rows in the table that was filled after the restore point
    private void checkWhole(boolean isRestored, String mistakes) throws Exception {
        var node = released.node();
        try (var _ = node.run()) {
            node.awaitSql("select pg_is_in_recovery()", "f");
            try (var connection = released.connect("postgres");
                    var second = released.connect("second")) {
                released.checkAnswers(connection, isRestored);
                assertThat(OldData.ask(second, "select count(*) from mistake"))
                        .containsExactly(mistakes);
            }
            assertThat(node.sql("update doc set title = 'new' where id = 5 returning words"))
                    .isEqualTo("'new':1");
            assertThatThrownBy(() -> node.sql("insert into doc values (20, 'RENAMED')"))
                    .hasMessageContaining("doc_shout");
            assertThatThrownBy(() -> node.sql("insert into doc values (20, 'none')"))
                    .hasMessageContaining("doc_title_check");
            assertThat(
                            node.sql(
                                    "select count(bt_index_check(indexname::regclass, true))"
                                            + " from pg_indexes where schemaname = 'public'"))
                    .isEqualTo("4");
        }
    }
}
