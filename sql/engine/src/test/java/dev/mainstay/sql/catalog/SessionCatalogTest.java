package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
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
    void sessionsThatStartTogether_loadOneCatalog() throws Exception {
        for (int i = 0; i < 2_000; i++) {
            one.create("s" + i);
        }
        one.commit();
        var started = new CatalogStore();
        var barrier = new CyclicBarrier(4);
        Callable<CatalogSnapshot> connect =
                () -> {
                    var transaction = transactions.begin(Isolation.READ_COMMITTED, true, 0);
                    transaction.beginStatement(true);
                    barrier.await();
                    return new SessionCatalog(started).snapshot(transaction);
                };
        var loaded = new HashSet<CatalogSnapshot>();
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (var result : threads.invokeAll(Collections.nCopies(4, connect))) {
                loaded.add(result.get());
            }
        }
        assertThat(loaded).hasSize(1);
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
