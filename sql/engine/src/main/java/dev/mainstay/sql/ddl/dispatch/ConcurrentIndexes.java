package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.dependency.DropPlan;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.ddl.index.Reindex;
import dev.mainstay.sql.ddl.table.PartitionDdl;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Phases;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// CREATE INDEX, DROP INDEX and REINDEX with CONCURRENTLY. Each is a sequence of [IndexPhases],
/// during which the table's readers and writers go on. A failure leaves an invalid index, as in
/// PostgreSQL. Temporary tables have no other users, and take the ordinary way.
public final class ConcurrentIndexes {

    private final Phases phases;
    private final Supplier<DdlContext> context;

    /// @param context returns the inputs of the running phase
    public ConcurrentIndexes(Phases phases, Supplier<DdlContext> context) {
        this.phases = phases;
        this.context = context;
    }

    /// Runs CREATE INDEX or DROP INDEX.
    public void run(Statement statement) {
        if (statement instanceof TableStmt.IndexStmt create) {
            create(create);
        } else {
            drop((ObjectStmt.DropStmt) statement);
        }
    }

    private void create(TableStmt.IndexStmt statement) {
        var steps = new IndexPhases(phases, context, "CREATE INDEX CONCURRENTLY");
        boolean isBegun =
                steps.begin(ddl -> {
                    var index = new PartitionDdl(ddl).createIndex(statement, true);
                    return index == null ? 0 : index.oid();
                });
        if (isBegun) {
            steps.build();
            steps.change(index -> index.withIsValid(true));
        }
    }

    private void drop(ObjectStmt.DropStmt statement) {
        if (statement.objects().size() > 1) {
            throw SqlErrors.notSupported(
                    "DROP INDEX CONCURRENTLY does not support dropping multiple objects");
        }
        if (statement.behavior() == DropBehavior.CASCADE) {
            throw SqlErrors.notSupported("DROP INDEX CONCURRENTLY does not support CASCADE");
        }
        var steps = new IndexPhases(phases, context, null);
        if (steps.begin(ddl -> invalidate(statement, ddl))) {
            steps.drop();
        }
    }

    /// Takes the index away from new queries. Returns its oid, or 0 if nothing is left to do.
    private static int invalidate(ObjectStmt.DropStmt statement, DdlStatement ddl) {
        var targets = new DropStatements(ddl).find(statement);
        if (targets.isEmpty()) {
            return 0;
        }
        int oid = targets.getFirst().object();
        var table = Objects.requireNonNull(ddl.view().tableOfIndex(oid));
        if (table.isPartitioned() && table.session() == 0) {
            throw SqlErrors.notSupported(
                    "cannot drop partitioned index \"%s\" concurrently"
                            .formatted(Objects.requireNonNull(table.index(oid)).name()));
        }
        if (table.session() != 0) {
            new ObjectRemoval(ddl).drop(targets, DropBehavior.RESTRICT);
            return 0;
        }
        ddl.lockForSession(table);
        var plan = new DropPlan(ddl.view(), 0);
        var _ = plan.collect(targets);
        plan.report(targets, DropBehavior.RESTRICT, (_, _) -> {});
        var _ =
                IndexPhases.change(
                        ddl,
                        table,
                        oid,
                        index -> index.withIsValid(false).withAwaitsReindex(false));
        return oid;
    }

    /// Rebuilds the indexes of a table, one after the other.
    ///
    /// @param name the only index to rebuild; null for all
    public void reindex(int oid, @Nullable String name) {
        var indexes = new ArrayList<Index>();
        phases.run(() -> {
            var table = context.get().env().catalog().relation(oid);
            indexes.clear();
            if (table != null) {
                table.indexes().stream()
                        .filter(index -> name == null || index.name().equals(name))
                        .forEach(indexes::add);
            }
        });
        for (var index : indexes) {
            var steps = new IndexPhases(phases, context, "REINDEX CONCURRENTLY");
            if (steps.begin(ddl -> addCopy(index.oid(), name != null, ddl))) {
                steps.build();
                if (index.isExclusion()) {
                    steps.checkExclusion();
                }
                if (index.isDeferrable() || index.isExclusion()) {
                    // Checks of the constraint lock keys under the index's storage number.
                    steps.runWithoutWriters(
                            (ddl, table, copy) -> swap(ddl, table, copy, index.oid()));
                } else {
                    steps.run((ddl, table, copy) -> swap(ddl, table, copy, index.oid()));
                }
                steps.drop();
            } else if (indexes.size() == 1 && index.holdsRows()) {
                steps.awaitUsers(oid, index.oid());
            }
        }
        phases.run(() -> context.get().transaction().tables().releaseSessionLocks());
    }

    /// Adds an empty copy of an index. Returns the copy's oid, or 0 if there is nothing to build.
    private static int addCopy(int oid, boolean isNamed, DdlStatement ddl) {
        var table = ddl.view().tableOfIndex(oid);
        if (table == null) {
            return 0;
        }
        var index = Objects.requireNonNull(table.index(oid));
        if (!index.isValid() && !isNamed) {
            var schema = Objects.requireNonNull(ddl.view().namespace(table.namespace()));
            ddl.warn(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot reindex invalid index \"%s.%s\" concurrently, skipping"
                            .formatted(schema.name(), index.name()));
            return 0;
        }
        // PostgreSQL refuses every exclusion constraint. Here the upgrade of an index is exempt.
        if (index.isExclusion() && !index.mayHaveStaleEntries()) {
            if (isNamed) {
                throw SqlErrors.notSupported(
                        "concurrent index creation for exclusion constraints is not supported");
            }
            var schema = Objects.requireNonNull(ddl.view().namespace(table.namespace()));
            ddl.warn(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot reindex exclusion constraint index \"%s.%s\" concurrently, skipping"
                            .formatted(schema.name(), index.name()));
            return 0;
        }
        if (table.session() == 0) {
            ddl.lockForSession(table);
        }
        if (index.holdsRows()
                && !KeyVersions.isOutdated(index, ddl.view())
                && new Reindex(ddl).hasRowsInPlace(table, index)) {
            return 0;
        }
        // Rows can have no copy.
        if (table.session() != 0 || index.holdsRows()) {
            ddl.context.transaction().tables().releaseSessionLocks();
            new Reindex(ddl).run(table, List.of(index));
            return 0;
        }
        return storeCopy(table, index, ddl);
    }

    private static int storeCopy(Relation table, Index index, DdlStatement ddl) {
        int copyOid = ddl.newOid();
        var copy = IndexStorage.updated(index, ddl).withName(freeName(ddl, table, index, "ccnew"));
        copy =
                IndexStorage.withNew(copy, copyOid, ddl)
                        .withIsPrimary(false)
                        .withIsReady(false)
                        .withIsValid(false);
        var draft = new RelationDraft(table);
        draft.add(copy.withOid(copyOid));
        for (var used : table.references()) {
            if (used.dependent() == index.oid()) {
                draft.references.add(
                        new Relation.Reference(
                                copyOid, used.catalog(), used.object(), used.column()));
            }
        }
        ddl.put(draft.build());
        return copyOid;
    }

    private static String freeName(DdlStatement ddl, Relation table, Index index, String label) {
        return new GeneratedNames(ddl)
                .relation(index.name(), null, label, table.namespace(), false);
    }

    /// Gives the original index the new entries, and the copy the old ones. So the original keeps
    /// its oid, and with it its constraint and its comment.
    private static void swap(DdlStatement ddl, Relation table, Index copy, int oid) {
        var original = table.index(oid);
        if (original == null) {
            throw IndexPhases.disturbed();
        }
        var rebuilt =
                original.withStorage(copy.storage())
                        .withParts(copy.parts())
                        .withHasRecords(copy.hasRecords())
                        .withStoredFrom(copy.storedFrom())
                        .withIsReady(true)
                        .withIsValid(true);
        var old =
                original.withName(freeName(ddl, table, original, "ccold"))
                        .withIsPrimary(false)
                        .withIsValid(false)
                        .withAwaitsReindex(false);
        var draft = new RelationDraft(table);
        draft.indexes.set(table.indexes().indexOf(original), rebuilt);
        draft.indexes.set(table.indexes().indexOf(copy), old.withOid(copy.oid()));
        ddl.put(draft.build());
    }
}
