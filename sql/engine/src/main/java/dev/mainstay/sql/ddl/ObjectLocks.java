package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogChangedException;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Keeps concurrent DDL from dropping or renaming an object that another statement starts to depend
/// on. Every object that a statement stores or drops passes through here.
///
/// - Storing an object takes a shared lock on each object that it newly refers to.
/// - Dropping or renaming an object takes the exclusive lock, and so waits for those statements.
/// - After either lock, [CatalogChangedException] restarts the statement if its catalog is out of
///   date in that respect.
public final class ObjectLocks {
    private final Transaction transaction;
    private final CatalogEditor editor;

    /// The relations that the statement has locked in a mode of its own choice.
    private final Set<Integer> lockedRelations = new HashSet<>();

    private final Set<Key> exclusive = new HashSet<>();
    private final Set<Key> absentCasts = new HashSet<>();

    /// The objects that other transactions have referred to since the snapshot, as of catalog epoch
    /// `checkedAt`.
    private final Set<Key> newlyReferenced = new HashSet<>();

    private long checkedAt = -1;

    ObjectLocks(Transaction transaction, CatalogEditor editor) {
        this.transaction = transaction;
        this.editor = editor;
    }

    /// Locks a table for all phases of a concurrent index operation, against other DDL only.
    void lockForSession(Relation table, long timeoutMillis) {
        transaction
                .tables()
                .lockForSession(table.oid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE, timeoutMillis);
        lockedRelations.add(table.oid());
        editor.lock(table, RowLockMode.NO_KEY_UPDATE);
    }

    /// Locks a relation that the statement is about to change.
    public void lock(Relation relation, int mode) {
        if (mode == TableLockMode.SHARE) {
            awaitOtherSharers(relation);
        }
        transaction.tables().lock(relation.oid(), mode, LockWait.BLOCK);
        lockedRelations.add(relation.oid());
        if (mode == TableLockMode.ACCESS_EXCLUSIVE) {
            lockExclusively(relation);
        } else {
            editor.lock(relation, RowLockMode.NO_KEY_UPDATE);
        }
        if (mode == TableLockMode.SHARE_ROW_EXCLUSIVE
                && editor.current(relation) instanceof Relation present) {
            // A new foreign key does not change the referenced table. A new revision of its
            // descriptor stops writers with an older snapshot, which do not know of the key.
            editor.put(present);
        }
    }

    /// Takes SHARE together with the descriptor's lock. SHARE does not conflict with itself, so a
    /// second CREATE INDEX waits for the descriptor. It must not hold SHARE meanwhile, or the first
    /// transaction would deadlock as soon as it writes or alters the table.
    private void awaitOtherSharers(Relation relation) {
        var descriptor = transaction.descriptorKey(relation.oid());
        int mark = transaction.savepoints().mark();
        while (true) {
            transaction.tables().lock(relation.oid(), TableLockMode.SHARE, LockWait.BLOCK);
            if (transaction
                    .keyLocks()
                    .lock(descriptor, RowLockMode.NO_KEY_UPDATE, LockWait.NEVER)) {
                transaction.savepoints().release(mark);
                return;
            }
            transaction.savepoints().rollbackTo(mark);
            transaction.writerLocks().awaitOwnerOfKey(descriptor, RowLockMode.NO_KEY_UPDATE);
        }
    }

    /// Locks an object against all statements that change it or start to refer to it.
    public void lockExclusively(CatalogObject object) {
        if (exclusive.add(object.key())) {
            editor.lock(object, RowLockMode.UPDATE);
            if (isNewlyReferenced(object.key())) {
                throw new CatalogChangedException();
            }
        }
    }

    private boolean isNewlyReferenced(Key key) {
        var newest = editor.newestCommitted();
        if (newest.epoch() != checkedAt) {
            checkedAt = newest.epoch();
            for (var changed : editor.changedIn(newest)) {
                newlyReferenced.addAll(ObjectReferences.of(changed, newest).keySet());
            }
        }
        return newlyReferenced.contains(key);
    }

    void beforePut(CatalogObject object) {
        var before = editor.current(object);
        if (before instanceof Relation relation && !lockedRelations.contains(relation.oid())) {
            // Writers rely on their table lock alone to keep the descriptor unchanged.
            lock(relation, TableLockMode.ACCESS_EXCLUSIVE);
        } else if (before != null && mattersToDependents(before, object)) {
            lockExclusively(before);
        }
        var catalog = editor.original();
        var needed =
                before == null
                        ? ObjectReferences.of(object, catalog)
                        : ObjectReferences.added(before, object, catalog);
        needed.values().forEach(this::lockShared);
    }

    /// Returns whether dependents are affected: stored SQL contains the object's name.
    private static boolean mattersToDependents(CatalogObject before, CatalogObject after) {
        return switch (before) {
            case Namespace old -> !old.name().equals(((Namespace) after).name());
            case Routine old ->
                    !old.name().equals(((Routine) after).name())
                            || old.namespace() != ((Routine) after).namespace();
            case UserOperator old -> old.namespace() != ((UserOperator) after).namespace();
            case UserType old ->
                    !old.name().equals(((UserType) after).name())
                            || old.namespace() != ((UserType) after).namespace();
            case Extension _, Collation _ -> true;
            default -> false;
        };
    }

    /// Keeps CREATE CAST between two types waiting while this transaction stores a definition that
    /// converts between them. A cast in the other direction can change their common type.
    void lockConversion(int source, int target) {
        var catalog = editor.view();
        int from = catalog.baseOid(source);
        int to = catalog.baseOid(target);
        if (from != to) {
            lockAbsentCast(from, to);
            lockAbsentCast(to, from);
        }
    }

    private void lockAbsentCast(int source, int target) {
        var key = UserCast.key(source, target);
        if (CastCatalog.withoutNewer(editor.view(), source, target) == null
                && absentCasts.add(key)) {
            editor.lock(key, RowLockMode.KEY_SHARE);
        }
    }

    /// Locks a new cast against [#lockConversion]. Afterwards the statement's catalog has every
    /// definition that converts between the two types.
    public void lockNew(UserCast cast) {
        editor.lock(cast, RowLockMode.UPDATE);
        if (editor.changedIn(editor.newestCommitted()).stream()
                .anyMatch(changed -> !StoredText.of(changed).isEmpty())) {
            throw new CatalogChangedException();
        }
    }

    /// Locks an object against being dropped or renamed.
    public void lockShared(CatalogObject needed) {
        if (needed instanceof Relation relation) {
            lockShared(relation, TableLockMode.ACCESS_SHARE);
        } else {
            editor.lock(needed, RowLockMode.KEY_SHARE);
        }
    }

    /// Locks a relation that the statement relies on, but does not change.
    public void lockShared(Relation relation, int mode) {
        transaction.tables().lock(relation.oid(), mode, LockWait.BLOCK);
        editor.lock(relation, RowLockMode.KEY_SHARE);
    }

    /// Locks an object against other changes, but not against statements that start to refer to it.
    public void lockForChange(CatalogObject object) {
        editor.lock(object, RowLockMode.NO_KEY_UPDATE);
    }

    /// Analyzes a query, and locks the tables that it reads. As in PostgreSQL, a new view or table
    /// does that before it reserves its own name.
    public Query analyzeAndLock(
            AnalyzerContext context, Function<AnalyzerContext, Query> analysis) {
        var named = new ArrayList<Integer>();
        Query query;
        try {
            query = analysis.apply(context.withRelations(named::add));
        } catch (SqlException e) {
            // Waits for running DDL, which may be about to add the missing object.
            lockSources(named);
            throw e;
        }
        lockSources(
                QueryReferences.of(query, editor.view()).stream()
                        .filter(use -> use.catalog() == BuiltInObjects.CLASS_RELATION)
                        .map(Reference::object)
                        .toList());
        return query;
    }

    private void lockSources(List<Integer> relations) {
        for (int oid : relations) {
            if (CatalogKeys.isUserDefined(oid)) {
                var _ = transaction.tables().lockForReading(oid);
            }
        }
        if (transaction.tables().renewView()) {
            throw new CatalogChangedException();
        }
    }

    void beforeDrop(CatalogObject object) {
        switch (object) {
            case Relation relation -> lock(relation, TableLockMode.ACCESS_EXCLUSIVE);
            case Namespace _,
                    Routine _,
                    UserOperator _,
                    UserCast _,
                    UserType _,
                    Extension _,
                    Role _,
                    PgDatabase _,
                    Subscription _,
                    Collation _,
                    TextSearchObject _,
                    ExtendedStatistics _,
                    Publication _ ->
                    lockExclusively(object);
            default -> {}
        }
    }
}
