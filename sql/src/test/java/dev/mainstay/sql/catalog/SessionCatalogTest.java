package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SessionCatalogTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final CatalogStore store = new CatalogStore();

    /// A session with its transaction.
    private final class Session {
        final SessionCatalog catalog = new SessionCatalog(store);
        Transaction transaction = begin();

        private Transaction begin() {
            var begun = transactions.begin(Isolation.READ_COMMITTED, false, 0);
            begun.beginStatement(true);
            return begun;
        }

        CatalogSnapshot statement() {
            transaction.beginStatement(true);
            return catalog.snapshot(transaction);
        }

        void create(String schema) {
            var editor = new CatalogEditor(transactions, transaction, catalog, statement());
            editor.put(new Namespace(editor.newOid(), schema, 10));
            assertThat(editor.view().namespace(schema)).isNotNull();
            transaction.nextCommand();
        }

        void drop(String schema) {
            var editor = new CatalogEditor(transactions, transaction, catalog, statement());
            editor.drop(Objects.requireNonNull(editor.view().namespace(schema)));
            transaction.nextCommand();
        }

        void commit() {
            transactions.commit(transaction);
            transaction = begin();
        }
    }

    private final Session one = new Session();
    private final Session other = new Session();

    @Test
    void change_showsToItsTransactionAtOnce_toOthersAfterCommit() {
        one.create("app");

        assertThat(one.statement().namespace("app")).isNotNull();
        assertThat(other.statement().namespace("app")).isNull();
        one.commit();
        assertThat(other.statement().namespace("app")).isNotNull();
        assertThat(other.statement().epoch()).isEqualTo(one.statement().epoch());
    }

    @Test
    void transaction_seesWhatOthersCommit_besidesItsOwnChanges() {
        one.create("mine");
        other.create("theirs");
        other.commit();

        assertThat(one.statement().namespace("theirs")).isNotNull();
        assertThat(one.statement().namespace("mine")).isNotNull();
    }

    @Test
    void rollbackToSavepoint_takesChangesBack() {
        one.create("kept");
        int mark = one.transaction.savepoints().mark();
        one.create("gone");
        one.drop("public");
        one.transaction.savepoints().rollbackTo(mark);

        assertThat(one.statement().namespace("gone")).isNull();
        assertThat(one.statement().namespace("public")).isNotNull();
        assertThat(one.statement().namespace("kept")).isNotNull();
    }

    @Test
    void builtInObject_staysDropped() {
        one.drop("public");
        one.commit();

        assertThat(other.statement().namespace("public")).isNull();
        other.create("public");
        other.commit();
        assertThat(one.statement().namespace("public")).isNotNull();
    }

    @Test
    void sameName_isGivenOnce() {
        one.create("app");
        var late =
                new CatalogEditor(
                        transactions, other.transaction, other.catalog, other.statement());
        one.commit();

        assertThatThrownBy(() -> late.put(new Namespace(late.newOid(), "app", 10)))
                .isInstanceOf(CatalogChangedException.class);
    }
}
