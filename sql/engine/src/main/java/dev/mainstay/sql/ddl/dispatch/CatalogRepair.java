package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogChangedException;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.ObjectReferences;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Repairs what concurrent DDL could leave behind in a build without `ObjectLocks`: objects whose
/// schema, owner or grantee was dropped while they were created. The schema or role is restored
/// under its oid and a new name. An object that lacks a type, function or table is only reported.
public final class CatalogRepair {
    /// Matches a schema name and its dot in stored SQL.
    private static final String QUALIFIER = "(?:\"(?:[^\"]|\"\")+\"|[\\p{L}\\p{N}_$]+)\\.";

    private final Transaction transaction;
    private final CatalogEditor editor;
    private final CatalogSnapshot catalog;
    private final List<String> report = new ArrayList<>();
    private final Set<ObjectAddress> restored = new HashSet<>();

    private CatalogRepair(Transaction transaction, CatalogEditor editor) {
        this.transaction = transaction;
        this.editor = editor;
        this.catalog = editor.original();
    }

    /// Repairs the catalog in a transaction of its own, on the leader. Returns a sentence for each
    /// finding.
    public static List<String> run(TransactionManager transactions, CatalogStore store) {
        return run(transactions, store, repair -> repair.catalog.objects().forEach(repair::check));
    }

    /// Marks an index invalid whose keys are outdated and cannot be rebuilt, so that queries do not
    /// use it.
    public static void invalidate(TransactionManager transactions, CatalogStore store, int index) {
        var _ = run(transactions, store, repair -> repair.invalidate(index));
    }

    private void invalidate(int oid) {
        var table = catalog.tableOfIndex(oid);
        if (table == null) {
            return;
        }
        var draft = new RelationDraft(table);
        draft.indexes.replaceAll(index ->
                index.oid() == oid && KeyVersions.isOutdated(index, catalog)
                        ? index.withIsValid(false).withAwaitsReindex(true)
                        : index);
        transaction.tables().lock(table.oid(), TableLockMode.SHARE, LockWait.BLOCK);
        editor.put(draft.build());
    }

    private static List<String> run(
            TransactionManager transactions, CatalogStore store, Consumer<CatalogRepair> work) {
        var session = new SessionCatalog(store);
        while (true) {
            try (var internal = transactions.beginInternal(DatabaseKeys.FIRST, 1_000)) {
                var transaction = internal.transaction();
                var before = session.snapshot(transaction);
                var editor = new CatalogEditor(transactions, transaction, session, before);
                var repair = new CatalogRepair(transaction, editor);
                work.accept(repair);
                internal.commit();
                return repair.report;
            } catch (CatalogChangedException _) {
                // The next round sees the other transaction's change.
            }
        }
    }

    private void check(CatalogObject object) {
        for (var missing : ObjectReferences.missing(object, catalog)) {

            if (missing.catalog() == BuiltInObjects.CLASS_ROLE) {
                restoreRole(missing);
            } else if (missing.catalog() == BuiltInObjects.CLASS_NAMESPACE
                    && !name(object).isEmpty()) {
                restoreSchema(missing);
            } else if (!name(object).isEmpty()) {
                report.add(
                        "%s refers to the dropped object %s, and may keep pg_dump from working: drop it and create it again"
                                .formatted(
                                        name(object), Integer.toUnsignedString(missing.object())));
            }
        }
    }

    private static String name(CatalogObject object) {
        return switch (object) {
            case Relation relation -> "relation \"" + relation.name() + "\"";
            case UserType type -> "type \"" + type.name() + "\"";
            case Routine routine -> "function \"" + routine.name() + "\"";
            case Extension extension -> "extension \"" + extension.name() + "\"";
            default -> "";
        };
    }

    private void restoreRole(ObjectAddress missing) {
        if (restored.add(missing)) {
            var name = "lost_role_" + Integer.toUnsignedString(missing.object());
            editor.put(
                    new Role(
                            missing.object(),
                            name,
                            false,
                            false,
                            true,
                            false,
                            false,
                            false,
                            false,
                            -1,
                            null,
                            null));
            report.add("a dropped role was still in use, and is back as " + name);
        }
    }

    private void restoreSchema(ObjectAddress missing) {
        if (!restored.add(missing)) {
            return;
        }
        var name = "lost_schema_" + Integer.toUnsignedString(missing.object());
        editor.put(new Namespace(missing.object(), name, BuiltInObjects.SUPERUSER));
        report.add("a dropped schema still had objects, and is back as " + name);
        for (var object : List.copyOf(editor.view().objects())) {
            if (!(object instanceof Relation relation)) {
                continue;
            }
            var draft = new RelationDraft(relation);
            boolean isConcerned = false;
            for (var needed : ObjectReferences.of(relation, catalog).values()) {
                if (needed instanceof Relation other && other.namespace() == missing.object()) {
                    requalify(draft, other.name(), name);
                    isConcerned = true;
                }
            }
            if (isConcerned) {
                editor.put(draft.build());
            }
        }
    }

    /// Replaces the old schema name by which defaults and views qualify a sequence or table.
    private static void requalify(RelationDraft draft, String relation, String schema) {
        var named =
                Pattern.compile(
                        QUALIFIER + "(?=\"?" + Pattern.quote(relation) + "(?![\\p{L}\\p{N}_$]))");
        var qualifier = Matcher.quoteReplacement(schema + ".");
        if (draft.definition != null) {
            draft.definition = named.matcher(draft.definition).replaceAll(qualifier);
        }
        draft.columns.replaceAll(column ->
                column.defaultText() == null
                        ? column
                        : column.withDefaultText(
                                named.matcher(column.defaultText()).replaceAll(qualifier)));
    }
}
