package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.BuiltInTextSearch;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.RowTypeUsers;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Drops objects together with their parts and dependents. PostgreSQL's counterpart is
/// `performMultipleDeletions`.
public final class ObjectRemoval {

    private final DdlStatement ddl;

    /// The relations that remain but lose a part.
    private final Map<Integer, RelationDraft> changed = new HashMap<>();

    public ObjectRemoval(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void drop(List<ObjectAddress> targets, DropBehavior behavior) {
        if (targets.isEmpty()) {
            return;
        }
        var plan = new DropPlan(ddl.view(), ddl.scriptExtension());
        var nodes = plan.collect(targets);
        // Lock before refusing, since a lock's owner may yet drop what is in the way.
        new RemovalLocks(ddl).take(targets, plan, nodes);
        plan.report(targets, behavior, this::send);
        checkUnused(targets, nodes);
        var views = viewsOfNarrowedTables(targets, nodes);
        var gone = Set.copyOf(nodes);
        for (var node : nodes) {
            var whole = relationOf(ddl.view(), node);
            boolean isPart =
                    whole != null
                            && whole.oid() != node.object()
                            && gone.contains(ObjectDependencies.relation(whole.oid(), 0));
            if (!isPart && !isDroppedLast(node)) {
                drop(node);
            }
        }
        changed.values().forEach(this::finish);
        views.forEach(StoredSqlRewrite::finish);

        nodes.stream().filter(ObjectRemoval::isDroppedLast).forEach(this::drop);
        dropAttachments(nodes);
    }

    /// Types and collations go last, because a table rewrite still reads their values.
    private static boolean isDroppedLast(ObjectAddress node) {
        return node.catalog() == BuiltInObjects.CLASS_TYPE || node.catalog() == Collation.CLASS;
    }

    /// Drops an index that nobody reads or writes any more, and on which nothing depends. The
    /// caller has locked its table.
    public void dropUnusedIndex(int oid) {
        index(oid);
        changed.values().forEach(this::finish);
        dropAttachments(List.of(ObjectDependencies.relation(oid, 0)));
    }

    /// Prepares to rewrite the views over tables that lose a column by CASCADE. ALTER TABLE … DROP
    /// COLUMN rewrites its views itself.
    private List<StoredSqlRewrite> viewsOfNarrowedTables(
            List<ObjectAddress> targets, List<ObjectAddress> nodes) {
        return nodes.stream()
                .filter(node ->
                        node.catalog() == BuiltInObjects.CLASS_RELATION && node.column() != 0)
                .map(ObjectAddress::object)
                .distinct()
                .filter(table -> !nodes.contains(ObjectDependencies.relation(table, 0)))
                .filter(table -> targets.stream().noneMatch(target -> target.object() == table))
                .map(table -> StoredSqlRewrite.ofViews(ddl, table))
                .toList();
    }

    private void finish(RelationDraft draft) {
        var before = ddl.view().relation(draft.oid);
        if (before != null
                && before.rowIndex() != null
                && !before.isPartitioned()
                && draft.primary() == null) {
            // Rows are stored under the primary key, so dropping it rewrites the table.
            new TableRebuild(ddl).run(before, draft, Map.of());
        } else {
            ddl.put(draft.build());
        }
    }

    private void send(String message, @Nullable String detail) {
        var body = new SqlException(SqlState.SUCCESSFUL_COMPLETION, message);
        ddl.queueNotice(
                new Notice(
                        Notice.Severity.NOTICE, detail == null ? body : body.withDetail(detail)));
    }

    /// Checks that this transaction no longer uses the affected tables. Constraints, triggers,
    /// defaults and policies can go while their table is in use, and their queued checks are then
    /// skipped.
    private void checkUnused(List<ObjectAddress> targets, List<ObjectAddress> nodes) {
        var gone = Set.copyOf(nodes);
        var tables = new TreeMap<Integer, Relation>();
        for (var node : nodes) {
            var relation = relationOf(ddl.view(), node);
            if (relation != null) {
                tables.put(relation.oid(), relation);
            }
        }
        tables.values().forEach(table -> ddl.checkUnused(table, command(table, gone)));
        targets.stream()
                .filter(target -> target.catalog() == BuiltInObjects.CLASS_CONSTRAINT)
                .forEach(target -> checkReferencedUnused(target.object()));
    }

    private void checkReferencedUnused(int constraint) {
        for (var table : ddl.view().relationsMentioning(constraint)) {
            for (var key : table.constraints()) {
                var foreign = key.oid() == constraint ? key.foreign() : null;
                var referenced = foreign == null ? null : ddl.view().relation(foreign.table());
                if (referenced != null) {
                    ddl.checkUnused(referenced, "ALTER TABLE");
                }
            }
        }
    }

    private static String command(Relation table, Set<ObjectAddress> nodes) {
        if (nodes.contains(ObjectDependencies.relation(table.oid(), 0))) {
            return "DROP TABLE";
        }
        return table.indexes().stream()
                        .anyMatch(index ->
                                nodes.contains(ObjectDependencies.relation(index.oid(), 0)))
                ? DdlStatement.DROP_INDEX
                : "ALTER TABLE";
    }

    /// Returns the relation that a node is, or has as a column or an index. Otherwise returns null.
    static @Nullable Relation relationOf(CatalogView catalog, ObjectAddress node) {
        if (node.catalog() != BuiltInObjects.CLASS_RELATION) {
            return null;
        }
        var relation = catalog.relation(node.object());
        return relation == null ? catalog.tableOfIndex(node.object()) : relation;
    }

    private void drop(ObjectAddress node) {
        switch (node.catalog()) {
            case BuiltInObjects.CLASS_RELATION -> {
                if (node.column() == 0) {
                    relation(node.object());
                } else {
                    column(node.object(), node.column());
                }
            }
            case BuiltInObjects.CLASS_TYPE -> dropIfPresent(ddl.view().userType(node.object()));
            case BuiltInObjects.CLASS_NAMESPACE ->
                    dropIfPresent(ddl.view().namespace(node.object()));
            case BuiltInObjects.CLASS_EXTENSION -> extension(node.object());
            case BuiltInObjects.CLASS_PROCEDURE -> dropIfPresent(ddl.view().routine(node.object()));
            case Collation.CLASS ->
                    dropIfPresent(CollationCatalog.of(ddl.view()).find(node.object()));
            case ExtendedStatistics.CLASS ->
                    dropIfPresent(ExtendedStatistics.find(ddl.view(), node.object()));
            case BuiltInObjects.CLASS_PUBLICATION ->
                    dropIfPresent(Publication.find(ddl.view(), node.object()));
            case BuiltInObjects.CLASS_PUBLICATION_TABLE, BuiltInObjects.CLASS_PUBLICATION_SCHEMA ->
                    dropIfPresent(PublicationMember.find(ddl.view(), node.object()));
            case BuiltInObjects.CLASS_OPERATOR ->
                    dropIfPresent(UserOperator.find(ddl.view(), node.object()));
            case BuiltInObjects.CLASS_CAST ->
                    dropIfPresent(UserCast.find(ddl.view(), node.object()));
            case BuiltInObjects.CLASS_TS_CONFIGURATION, BuiltInObjects.CLASS_TS_DICTIONARY -> {
                if (!BuiltInTextSearch.has(node.object())) {
                    dropIfPresent(TextSearchObject.find(ddl.view(), node.object()));
                }
            }
            case BuiltInObjects.CLASS_TRIGGER -> trigger(node.object());
            case BuiltInObjects.CLASS_POLICY -> policy(node.object());
            case BuiltInObjects.CLASS_CONSTRAINT -> constraint(node.object());
            case ObjectDependencies.CLASS_DEFAULT -> columnDefault(node.object());
            default -> {}
        }
    }

    private void dropIfPresent(@Nullable CatalogObject object) {
        if (object != null) {
            ddl.drop(object);
        }
    }

    private void extension(int oid) {
        var extension = ddl.view().extension(oid);
        if (extension != null && oid == ddl.scriptExtension()) {
            throw SqlErrors.wrongState(
                    "cannot drop extension \"%s\" because it is being modified"
                            .formatted(extension.name()));
        }
        dropIfPresent(extension);
    }

    private void relation(int oid) {
        var relation = ddl.view().relation(oid);
        if (relation == null) {
            index(oid);
            return;
        }
        changed.remove(oid);
        // Concurrent DDL on the parent must notice that the partition is gone.
        var _ = draft(InheritanceTree.partitionedParent(ddl.view(), relation));
        ddl.drop(relation);
        if (relation.storage() != 0 && relation.sequence() == null) {
            // An automatic ANALYZE may store statistics until this transaction commits.
            ddl.drop(new TableStatistics(oid, 0, 0, List.of()));
        }
        for (int storage : relation.storages()) {
            ddl.discard(relation, storage);
        }
    }

    private @Nullable RelationDraft draft(@Nullable Relation relation) {
        return relation == null
                ? null
                : changed.computeIfAbsent(relation.oid(), _ -> new RelationDraft(relation));
    }

    private void index(int oid) {
        var draft = draft(ddl.view().tableOfIndex(oid));
        if (draft == null) {
            return;
        }
        for (var index : List.copyOf(draft.indexes)) {
            if (index.oid() == oid) {
                draft.indexes.remove(index);
                draft.refer(oid, List.of());
                if (!index.holdsRows()) {
                    ddl.discard(draft.build(), index.storage());
                }
            }
        }
    }

    private void trigger(int oid) {
        for (var relation : ddl.view().relationsMentioning(oid)) {
            if (relation.triggers().stream().anyMatch(trigger -> trigger.oid() == oid)) {
                var draft = draft(relation);
                if (draft != null) {
                    draft.triggers.removeIf(trigger -> trigger.oid() == oid);
                    draft.refer(oid, List.of());
                }
            }
        }
    }

    private void policy(int oid) {
        for (var relation : ddl.view().relationsMentioning(oid)) {
            var draft = relation.rowSecurity().policy(oid) == null ? null : draft(relation);
            if (draft != null) {
                draft.rowSecurity = draft.rowSecurity.without(oid);
                draft.refer(oid, List.of());
            }
        }
    }

    private void column(int oid, int number) {
        var draft = draft(ddl.view().relation(oid));
        if (draft == null) {
            return;
        }
        new RowTypeUsers(ddl, draft.rowType).check(draft);
        draft.change(
                draft.columns.get(number - 1),
                column ->
                        column.withIsDropped(true)
                                .withCollation(
                                        Collation.isNew(column.collation())
                                                ? Collation.DEFAULT
                                                : column.collation())
                                .withType(column.isVirtual() ? Oids.BYTEA : column.type())
                                .withIsVirtual(false)
                                .withoutNotNull()
                                .withDefaultText(null)
                                .withIdentity(IdentityKind.NONE)
                                .withIsGenerated(false)
                                .withMissing(null));
        draft.refer(number, List.of());
    }

    private void columnDefault(int oid) {
        for (var relation : ddl.view().relationsMentioning(oid)) {
            for (var column : relation.columns()) {
                if (column.defaultText() != null
                        && ObjectDependencies.columnDefault(relation, column.number()).object()
                                == oid) {
                    var draft = draft(relation);
                    if (draft != null) {
                        var now = draft.columns.get(column.number() - 1);
                        draft.change(
                                now,
                                changed -> changed.withDefaultText(null).withIsGenerated(false));
                        draft.refer(column.number(), List.of());
                    }
                    return;
                }
            }
        }
    }

    private void constraint(int oid) {
        for (var object : ddl.view().mentioning(oid)) {
            if (object instanceof Relation relation
                    && relation.constraints().stream().anyMatch(c -> c.oid() == oid)) {
                var draft = draft(relation);
                if (draft != null) {
                    draft.constraints.removeIf(constraint -> constraint.oid() == oid);
                    draft.refer(oid, List.of());
                }
                return;
            }
            if (object instanceof UserType type
                    && type.checks().stream().anyMatch(check -> check.oid() == oid)) {
                ddl.put(
                        type.withDomainChecks(
                                type.checks().stream().filter(c -> c.oid() != oid).toList()));
                return;
            }
        }
    }

    /// Drops the comments, grants and memberships of the dropped objects.
    private void dropAttachments(List<ObjectAddress> nodes) {
        var gone = Set.copyOf(nodes);
        var attached = new LinkedHashSet<CatalogObject>();
        nodes.forEach(node -> attached.addAll(ddl.view().mentioning(node.object())));
        for (var object : attached) {
            var about =
                    switch (object) {
                        case Comment c -> new ObjectAddress(c.catalog(), c.object(), c.column());
                        case Grants g -> new ObjectAddress(g.catalog(), g.object(), g.column());
                        case ExtensionMembership m -> m.member();
                        // Defaults for all schemas have schema 0, which is never dropped.
                        case DefaultGrants d ->
                                new ObjectAddress(BuiltInObjects.CLASS_NAMESPACE, d.namespace(), 0);

                        default -> null;
                    };
            if (about != null
                    && (gone.contains(about)
                            || gone.contains(
                                    new ObjectAddress(about.catalog(), about.object(), 0)))) {
                // Dropping an ACL may have changed the object's membership, or found it dropped.
                dropIfPresent(ddl.editor.current(object));
            }
        }
    }
}
