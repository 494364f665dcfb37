package dev.mainstay.server.node.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.client.proto.LeaseTimeToLiveRequest;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.statemachine.storage.RocksByteStore;
import dev.mainstay.statemachine.storage.RocksSettings;
import dev.mainstay.statemachine.storage.StorageFailure;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens a data directory, a backup and an archive that release 0.3 wrote. The script
/// `/formats/make` has filled them from `early.sql` and `late.sql`, and has recorded the release's
/// answers to `queries.sql`. Each of the three has two large transactions whose intents are not
/// folded, and two slots that have read nothing.
class FormatThreeTest {

    @TempDir private Path folder;

    private InProcessNode node;

    @BeforeEach
    void configure() throws Exception {
        node = InProcessNode.configure(folder, "n0");
    }

    /// The release took the quotes for a part of the path, and put its data there.
    @Test
    void theDataDirectory_opensWhole() throws Exception {
        OldData.unpack("/formats/3/data.zip", folder.resolve("'n0'"));
        assertThatThrownBy(() -> InProcessNode.configure(folder, "n0", "node.directory = 'n0'"))
                .hasMessageContaining("Write node.directory = \"" + folder.resolve("'n0'"));
        node = InProcessNode.configure(folder, "n0", "node.directory = \"'n0'\"");
        checkWhole(false, "1");
        // A background job of the stopped node may hold the store for a moment longer.
        Await.until("the store is free", () -> canOpen(folder.resolve("'n0'/db.1")));
        try (var _ = Node.start(node.config())) {
            awaitRebuiltIndexes();
            // The rebuild has waited for format 4, which would allow leases.
            node.awaitSql("show ha.read_leases", "off");
            try (var connection = released().connect("postgres")) {
                checkRenamedLabels(connection);
            }
        }
    }

    private static boolean canOpen(Path store) {
        try (var _ = RocksByteStore.open(store, RocksSettings.DEFAULT)) {
            return true;
        } catch (StorageFailure _) {
            return false;
        }
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Tag("recovery")
    void theBackup_restoresWhole() throws Exception {
        released().restoreBackup();
        checkWhole(true, "1");
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Tag("recovery")
    void theArchive_verifies_andRestoresWholeToAPointInItsLog() throws Exception {
        released().restoreArchive();
        checkWhole(true, "0");
    }

    /// @param mistakes the number of rows in the table that was filled after the restore point
    private void checkWhole(boolean isRestored, String mistakes) throws Exception {
        try (var _ = Node.start(node.config())) {
            node.awaitSql("select pg_is_in_recovery()", "f");
            try (var holder = released().connect("postgres");
                    var connection = released().connect("postgres")) {
                // The leader's rebuild would replace the release's indexes during the checks.
                run(holder, "begin", "lock doc, diary in share update exclusive mode");
                released().checkAnswers(connection, isRestored);
                node.awaitSql("create extension amcheck", "");
                checkIndexes(connection);
                checkWrites(connection);
                checkIndexes(connection);
            }
            checkSecondDatabase(mistakes);
            checkLease();
        }
    }

    private ReleasedFiles released() {
        return new ReleasedFiles(3, folder, node);
    }

    private static void run(Connection connection, String... statements) throws SQLException {
        try (var statement = connection.createStatement()) {
            for (var text : statements) {
                statement.execute(text);
            }
        }
    }

    /// Waits for the five expression indexes and partial indexes. A rebuilt index has a higher
    /// `relfilenode` than the table `bulk`.
    private void awaitRebuiltIndexes() throws InterruptedException {
        node.awaitSql(
                """
                select count(*) = 5 and bool_and(relfilenode > pg_relation_filenode('bulk'))
                from pg_index join pg_class c on c.oid = indexrelid
                where indexprs is not null or indpred is not null
                """,
                "t");
    }

    private static void checkIndexes(Connection connection) throws SQLException {
        var checked =
                OldData.ask(
                        connection,
                        """
                        select bt_index_check(indexname::regclass, true) from pg_indexes
                        where schemaname = 'public'
                        """);
        assertThat(checked).hasSize(31);
    }

    private static void checkWrites(Connection connection) throws SQLException {
        run(
                connection,
                "select count(*) from pg_logical_slot_get_changes('decoded', null, null)",
                "update bulk set n = 99 where id = 3000",
                "delete from large where id = 1",
                "insert into sale values ('2020-05-05', 21, 1)");
        assertThat(
                        OldData.ask(
                                connection,
                                """
                                select data from pg_logical_slot_get_changes('decoded', null, null)
                                where data like 'table%'
                                """))
                .containsExactly(
                        "table public.bulk: UPDATE: id[integer]:3000 n[integer]:99",
                        "table public.large: DELETE: id[integer]:1",
                        "table public.sale_2020: INSERT: day[date]:'2020-05-05' id[integer]:21"
                                + " amount[numeric]:1");
        run(
                connection,
                "update doc set title = title || '!', owner = 'bob', tags = '{}' where id < 9",
                "insert into doc (title) values ('new')");
        assertThatThrownBy(() -> run(connection, "insert into bulk values (2999, 0)"))
                .hasMessageContaining("bulk_pkey");
        assertThatThrownBy(() -> run(connection, "insert into doc (title) values ('TITLE 20')"))
                .hasMessageContaining("doc_upper");
        assertThatThrownBy(() -> run(connection, "update doc set span = '[1,99)' where id = 20"))
                .hasMessageContaining("doc_owner_span_excl");
        run(connection, "set role ann");
        assertThat(OldData.ask(connection, "select count(*) from doc")).containsExactly("11");
        run(connection, "reset role");
    }

    private void checkSecondDatabase(String mistakes) throws SQLException {
        try (var second = released().connect("second")) {
            run(
                    second,
                    "insert into note (text) values ('new')",
                    "create extension amcheck",
                    "select bt_index_check('note_text_key', true)");
            assertThat(OldData.ask(second, "select text from note order by id"))
                    .containsExactly("early", "late", "new");
            assertThat(OldData.ask(second, "select count(*) from mistake"))
                    .containsExactly(mistakes);
        }
    }

    private void checkLease() throws Exception {
        long id = Long.parseLong(node.sql("select max(lease) from ha.kv"));
        var question = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
        var lease = node.call(to -> LeaseGrpc.newBlockingStub(to).leaseTimeToLive(question));
        assertThat(lease.getGrantedTTL()).isEqualTo(8_000_000_000L);
        assertThat(lease.getKeysCount()).isEqualTo(2);
        var revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
        var _ = node.call(to -> LeaseGrpc.newBlockingStub(to).leaseRevoke(revoke));
        assertThat(node.sql("select string_agg(key, ',') from ha.kv")).isEqualTo("fruit/apple");
    }

    /// Swaps two labels, and gives the label of a third value to a new one.
    private static void checkRenamedLabels(Connection connection) throws SQLException {
        run(
                connection,
                "alter type mood rename value 'sad' to 'swap'",
                "alter type mood rename value 'ok' to 'sad'",
                "alter type mood rename value 'swap' to 'ok'",
                "alter type mood rename value 'glad' to 'happy'",
                "alter type mood add value 'glad'",
                "insert into diary (id, many) values (4, '{glad,sad}')",
                "alter type mood rename value 'glad' to 'elated'",
                "update diary set one = 'happy' where id = 2",
                "insert into shelf values ('{happy}')");
        assertThat(OldData.ask(connection, "select * from diary order by id"))
                .containsExactly(
                        "1|ok|ok|{ok,sad,NULL}|(1,ok)|{\"(2,sad)\"}|{\"{ok,happy}\"}|{\"(3,ok)\"}|{[1.0]}|{1.50}|{ok}",
                        "2|sad|happy|{sad}|(4,sad)|{}|||||{ok}",
                        "3|||{happy,ok}|||||||{ok}",
                        "4|||{elated,sad}|||||||{ok}");
        assertThat(OldData.ask(connection, "select id from diary where many[1]::mood = 'happy'"))
                .containsExactly("3");
        assertThat(OldData.ask(connection, "select tableoid::regclass, many from shelf order by 2"))
                .containsExactly("shelf_sad|{ok}", "shelf_rest|{sad}", "shelf_rest|{happy}");
        assertThat(OldData.ask(connection, "select * from moods order by many"))
                .containsExactly("{ok,sad,NULL}", "{sad}");
        checkIndexes(connection);
        var published =
                """
                select count(*) from pg_logical_slot_peek_binary_changes('published', null, null,
                    'proto_version', '1', 'publication_names', 'everything')
                where position('{glad,sad}' in data) > 0
                """;
        assertThat(OldData.ask(connection, published)).containsExactly("2");
    }
}
