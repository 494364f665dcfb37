package dev.mainstay.sql.largeobject;

import static dev.mainstay.sql.largeobject.LargeObjectKeys.PAGE_BYTES;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.largeobject.LargeObjectKeys.Kind;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates, changes and deletes the large objects of a transaction's database.
///
/// The key of an object's metadata stands for the whole object: a writer locks that key, and its
/// commit depends on the key's revision. Pages therefore need neither locks nor a read set.
public final class LargeObjectWriter {
    /// PostgreSQL's `MAX_LARGE_OBJECT_SIZE`, just under 4 TB.
    static final long BYTES_MAX = (long) Integer.MAX_VALUE * PAGE_BYTES;

    /// New oids lie far above those of tables, and above those that a dump usually restores.
    private static final long FIRST_OID = 1_000_000_000;

    private final Transaction transaction;
    private final LargeObjectKeys keys;

    public LargeObjectWriter(Transaction transaction) {
        this.transaction = transaction;
        keys = new LargeObjectKeys(transaction.databaseOid());
    }

    /// Allocates an oid, which a restored object may have taken already.
    public static int newOid(TransactionManager transactions) {
        long number = transactions.allocate(LargeObjectKeys.counter(), 1);
        return (int) (FIRST_OID + number % ((1L << Integer.SIZE) - FIRST_OID));
    }

    /// Creates an empty object with its owner's default privileges. Returns false if the oid is
    /// taken.
    boolean create(int oid, int owner, CatalogView catalog) {
        keepRole(owner, catalog);
        var key = lockKey(oid);
        if (transaction.getNewest(key) != null) {
            return false;
        }
        transaction.readSet().expectAbsent(key);
        var defaults =
                (DefaultGrants)
                        catalog.object(
                                new DefaultGrants(owner, 0, AclKind.LARGE_OBJECT, List.of()).key());
        var acl =
                defaults == null
                        ? null
                        : defaults.list().stream()
                                .sorted(
                                        Comparator.comparing(
                                                Grants.Grant::grantee, Integer::compareUnsigned))
                                .toList();
        if (acl != null) {
            acl.stream()
                    .filter(grant -> grant.grantee() != 0)
                    .forEach(grant -> keepRole(grant.grantee(), catalog));
        }
        put(new LargeObject(oid, owner, 0, acl));
        return true;
    }

    /// Keeps DROP ROLE waiting while this transaction makes an object depend on the role.
    public void keepRole(int oid, CatalogView catalog) {
        var role = catalog.role(oid);
        if (role == null || !CatalogStore.lockAgainstDrop(transaction, role.key())) {
            throw AccessControl.droppedRole(oid);
        }
    }

    private byte[] lockKey(int oid) {
        if (!CatalogStore.lockAgainstDrop(transaction, PgDatabase.key(keys.database()))) {
            throw PgDatabase.dropped();
        }
        var key = keys.of(Kind.METADATA, oid);
        transaction.keyLocks().lock(key, RowLockMode.UPDATE, LockWait.BLOCK);
        return key;
    }

    /// Locks an object against other writers, and returns its newest version. Throws 42704 if the
    /// object does not exist.
    public LargeObject lock(int oid) {
        var object = lockIfPresent(oid);
        if (object == null) {
            throw LargeObject.missing(oid);
        }
        return object;
    }

    public @Nullable LargeObject lockIfPresent(int oid) {
        var key = lockKey(oid);
        var stored = transaction.getNewest(key);
        if (stored == null) {
            return null;
        }
        transaction.readSet().expectRevision(key, stored.revision());
        return LargeObject.decode(oid, stored.value(), stored.offset());
    }

    /// Stores the metadata of a locked object.
    public void put(LargeObject object) {
        transaction.put(keys.of(Kind.METADATA, object.oid()), object.encode());
    }

    /// Sets the comment on a locked object; an empty text removes the comment.
    public void comment(int oid, String text) {
        var key = keys.of(Kind.COMMENT, oid);
        if (!text.isEmpty()) {
            transaction.put(key, text.getBytes(StandardCharsets.UTF_8));
        } else if (transaction.getNewest(key) != null) {
            transaction.delete(key);
        }
    }

    void write(int oid, long position, byte[] bytes) {
        if (bytes.length == 0) {
            return;
        }
        if (position + bytes.length > BYTES_MAX) {
            throw SqlErrors.invalidParameter(
                    "invalid large object write request size: " + bytes.length);
        }
        var object = lock(oid);
        for (int done = 0; done < bytes.length; ) {
            Interrupts.check();
            long number = (position + done) / PAGE_BYTES;
            int offset = (int) ((position + done) % PAGE_BYTES);
            int count = Math.min(PAGE_BYTES - offset, bytes.length - done);
            var old = count == PAGE_BYTES ? new byte[0] : page(object, number);
            var page = Arrays.copyOf(old, Math.max(old.length, offset + count));
            System.arraycopy(bytes, done, page, offset, count);
            transaction.put(keys.page(oid, number), page);
            done += count;
        }
        put(object.withSize(Math.max(object.size(), position + bytes.length)));
    }

    private byte[] page(LargeObject object, long number) {
        var stored =
                number * PAGE_BYTES >= object.size()
                        ? null
                        : transaction.getNewest(keys.page(object.oid(), number));
        return stored == null
                ? new byte[0]
                : Arrays.copyOfRange(stored.value(), stored.offset(), stored.value().length);
    }

    /// Shortens an object, or lengthens it with zeros. As in PostgreSQL, the page in which the
    /// object ends is stored even if it is empty.
    void truncate(int oid, long size) {
        if (size < 0 || size > BYTES_MAX) {
            throw SqlErrors.invalidParameter("invalid large object truncation target: " + size);
        }
        var object = lock(oid);
        long last = size / PAGE_BYTES;
        transaction.put(
                keys.page(oid, last), Arrays.copyOf(page(object, last), (int) (size % PAGE_BYTES)));
        deletePages(oid, last + 1);
        put(object.withSize(size));
    }

    /// Deletes a locked object.
    public void unlink(int oid) {
        transaction.snapshots().largeObjects().closeAllOf(oid);
        deletePages(oid, 0);
        comment(oid, "");
        transaction.delete(keys.of(Kind.METADATA, oid));
    }

    private void deletePages(int oid, long first) {
        LargeObjectReader.ofNewest(transaction, keys.database())
                .range(keys.page(oid, first), keys.end(Kind.PAGE, oid), page -> page.key().bytes())
                .forEach(transaction::delete);
    }

    /// Copies the objects that a reader of a template sees into a new database.
    public static void copyAll(Transaction template, Transaction target, int database) {
        var from = new LargeObjectKeys(template.databaseOid());
        var to = new LargeObjectKeys(database);
        var prefix = to.start();
        var entries =
                LargeObjectReader.ofSnapshot(template, null)
                        .range(from.start(), from.end(), entry -> entry);
        if (entries.iterator().hasNext()) {
            target.privateRanges().add(prefix, to.end());
        }
        for (var entry : entries) {
            var key = entry.key().bytes().clone();
            System.arraycopy(prefix, 0, key, 0, prefix.length);
            target.put(key, entry.value().bytes());
        }
    }

    /// Has the leader delete the objects of a database that the transaction has locked and drops.
    public static void discardAll(Transaction transaction, int database) {
        if (LargeObjectReader.ofNewest(transaction, database).objects(null).iterator().hasNext()) {
            var keys = new LargeObjectKeys(database);
            RetainedRanges.discard(transaction, keys.start(), keys.end(), false);
        }
    }
}
