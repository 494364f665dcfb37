package dev.mainstay.sql.ddl;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.Backend;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.service.UserIdentity;
import dev.mainstay.sql.table.rewrite.TableRewrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One running DDL statement: the catalog with its changes so far, and the name look-ups, locks and
/// notices that all kinds of statements use.
public final class DdlStatement {

    /// The one command that open cursors and deferred checks do not block.
    public static final String DROP_INDEX = "DROP INDEX";

    public final DdlContext context;
    public final CatalogEditor editor;
    public final ObjectLocks locks;
    public final StoredCalls calls;

    private final CatalogSnapshot before;
    private final List<Notice> notices = new ArrayList<>(0);

    DdlStatement(DdlContext context, CatalogEditor editor) {
        this.context = context;
        this.editor = editor;
        before = editor.view();
        locks = new ObjectLocks(context.transaction(), editor);
        calls =
                new StoredCalls(
                        locks,
                        feature -> context.transactions().store().require(feature),
                        notices::add);
    }

    public CatalogSnapshot view() {
        return editor.view();
    }

    /// Returns a relation that exists, with the statement's changes so far.
    public Relation current(int oid) {
        return Objects.requireNonNull(view().relation(oid));
    }

    /// Locks a table and stores it under a new version, for a change that other descriptors hold.
    public void renew(int table, int mode) {
        lock(current(table), mode);
        put(new RelationDraft(current(table)).build());
    }

    public void drop(CatalogObject object) {
        locks.beforeDrop(object);
        editor.drop(object);
        new ScriptMembers(this).afterDrop(object);
    }

    public void put(CatalogObject object) {
        locks.beforePut(object);
        if (object instanceof Relation relation) {
            if (relation.isPartitioned()) {
                PartitionedTableRules.checkParts(relation);
            }
            VirtualColumnRules.checkParts(relation, view());
            beginStorage(relation);
        }
        var before = editor.current(object);
        new TemporaryObjects(this).checkMove(before, object);
        editor.put(object);
        new OwnerGrants(this).follow(before, object);
        new ScriptMembers(this).afterPut(object, before == null);
    }

    /// Returns the oid of the extension whose script has this statement, or 0.
    public int scriptExtension() {
        return context.env().session().extensionScript().extension();
    }

    /// Declares the relation's new storage numbers to the transaction, before anything is written
    /// under them.
    public void beginStorage(Relation relation) {
        var known =
                editor.current(relation) instanceof Relation before
                        ? storages(before)
                        : Set.<Integer>of();
        for (int storage : storages(relation)) {
            if (!known.contains(storage)) {
                rewrite().begin(context.transaction(), storage);
            }
        }
    }

    private static Set<Integer> storages(Relation relation) {
        var storages = new TreeSet<Integer>();
        if (relation.kind() == RelationKind.TABLE
                || relation.kind() == RelationKind.MATERIALIZED_VIEW) {
            storages.add(relation.storage());
            relation.indexes().forEach(index -> storages.add(index.storage()));
        }
        return storages;
    }

    public int newOid() {
        return editor.newOid();
    }

    /// Gives up a storage of a relation. Only a temporary relation keeps no history.
    public void discard(Relation relation, int storage) {
        if (storage != 0) {
            rewrite().discard(rewriteContext(), storage, relation.session() == 0);
        }
    }

    public TableRewrite rewrite() {
        return context.rewrite();
    }

    public TableRewrite.Context rewriteContext() {
        return new TableRewrite.Context(context.transaction(), view(), context.env());
    }

    public AnalyzerContext analyzer() {
        return new AnalyzerContext(view(), context.env().formats())
                .withSchemas(this::checkUsable)
                .withIsOfDdl(true);
    }

    private void checkUsable(int namespace) {
        if (session(namespace) == 0) {
            AccessControl.checkSchema(context.env(), view(), namespace);
        }
    }

    /// Returns a deparser for the SQL that this statement stores.
    public Deparser deparser() {
        return Deparser.forStorage(view()).withChecks(calls);
    }

    /// Returns a deparser for stored SQL that was analyzed in the catalog `before` a rename.
    public Deparser deparser(CatalogView before) {
        return Deparser.afterRenaming(before, view());
    }

    public UserIdentity identity() {
        return context.env().session().identity();
    }

    /// Returns whether an identity column that this statement defines binds the partitions.
    public boolean bindsPartitions() {
        return backend().ddlRules().isAtLeast(DdlRules.V17);
    }

    public Backend backend() {
        return context.env().session().backend();
    }

    public void notice(SqlState state, String message) {
        queueNotice(new Notice(Notice.Severity.NOTICE, new SqlException(state, message)));
    }

    /// Tells a client that asks for DEBUG messages about an object that a table gets implicitly.
    ///
    /// @param clause what follows the command's name in the message
    public void reportImplicit(int table, String clause) {
        if (String.valueOf(context.env().setting("client_min_messages")).startsWith("debug")) {
            var message = (isNew(table) ? "CREATE TABLE " : "ALTER TABLE ") + clause;
            queueNotice(
                    new Notice(
                            Notice.Severity.DEBUG,
                            new SqlException(SqlState.SUCCESSFUL_COMPLETION, message)));
        }
    }

    public void reportImplicitIndex(RelationDraft table, String constraint, String index) {
        reportImplicit(
                table.oid,
                "/ %s%s will create implicit index \"%s\" for table \"%s\""
                        .formatted(isNew(table.oid) ? "" : "ADD ", constraint, index, table.name));
    }

    private boolean isNew(int table) {
        return before.relation(table) == null;
    }

    public List<String> memberNames() {
        return context.env().engine().cluster().nodes().stream().map(Cluster.Node::name).toList();
    }

    /// Queues a notice until the statement ends, because the statement may restart.
    public void queueNotice(Notice notice) {
        notices.add(notice);
    }

    void sendNotices() {
        notices.forEach(context.env()::sendNotice);
        notices.clear();
    }

    public void notice(String message) {
        notice(SqlState.SUCCESSFUL_COMPLETION, message);
    }

    public void warn(SqlState state, String message) {
        queueNotice(Notice.warning(state, message));
    }

    public DdlPermissions permissions() {
        return new DdlPermissions(this);
    }

    /// Returns the current role, which owns new objects.
    public int owner() {
        int role = identity().currentRole();
        if (view().role(role) == null) {
            throw AccessControl.droppedRole(role);
        }
        return role;
    }

    public int role(String name) {
        return view().requireRole(name).oid();
    }

    public int role(RoleSpec spec) {

        return switch (spec.roletype()) {
            case NAMED -> role(spec.text());
            case CURRENT_ROLE, CURRENT_USER -> owner();
            case SESSION_USER -> role(identity().sessionUser());
            case PUBLIC -> throw ObjectErrors.noRole("public");
        };
    }

    /// Returns the oid of a schema, or throws 3F000.
    public int namespace(String name) {
        if (name.equals("pg_temp")) {
            return temporaryNamespace();
        }
        return view().requireNamespace(name).oid();
    }

    private int temporaryNamespace() {
        return new TemporaryObjects(this).namespace();
    }

    /// Returns the schemas in which a routine is searched.
    public List<Integer> routinePath(@Nullable String schema) {
        if (schema == null) {
            return view().searchPath().stream().filter(each -> session(each) == 0).toList();
        }
        int namespace = namespace(schema);
        checkUsable(namespace);
        return List.of(namespace);
    }

    /// Returns the schema for a new relation.
    public int creationNamespace(RangeVar name) {
        var schema = QualifiedName.of(name, view()).schema();
        if (name.relpersistence() == Persistence.TEMPORARY) {
            if (schema != null && !schema.startsWith("pg_temp")) {
                throw SqlErrors.invalidTable(
                        "cannot create temporary relation in non-temporary schema");
            }
            identity().checkNotRestricted("create temporary table");
            permissions().checkTemporary();
            return temporaryNamespace();
        }
        try {
            return creationNamespace(schema);
        } catch (SqlException e) {
            boolean isPlaced = schema != null && e.state() == SqlState.INVALID_SCHEMA_NAME;
            throw isPlaced ? e.at(name.location() + 1) : e;
        }
    }

    public int creationNamespace(@Nullable String schema) {
        int namespace = schema == null ? view().creationNamespace() : namespace(schema);
        if (namespace == 0) {
            throw new SqlException(
                    SqlState.INVALID_SCHEMA_NAME, "no schema has been selected to create in");
        }
        permissions().checkCreate(namespace);
        return namespace;
    }

    /// Returns the schema for a new object with this qualified name.
    public int creationNamespace(List<String> name) {
        return creationNamespace(QualifiedName.of(name, view()).schema());
    }

    /// Refuses to create an object in `pg_catalog` or `ha`.
    public void checkCreatable(int namespace, String name) {
        if (namespace == BuiltInObjects.PG_CATALOG || namespace == BuiltInObjects.HA) {
            var schema = namespace == BuiltInObjects.HA ? "ha" : "pg_catalog";
            throw SqlErrors.denied("permission denied to create \"" + schema + "." + name + "\"")
                    .withDetail("System catalog modifications are currently disallowed.");
        }
    }

    /// Returns `Relation.session` for the relations of a schema: its oid if it is this session's
    /// temporary schema, else 0.
    public long session(int namespace) {
        return namespace == context.catalog().temporaryNamespace() ? namespace : 0;
    }

    /// The result of a name look-up: a relation, or an index with its table.
    public record Resolved(Relation relation, @Nullable Index index) {

        public String name() {
            return index == null ? relation.name() : index.name();
        }

        public RelationKind kind() {
            return index == null ? relation.kind() : RelationKind.INDEX;
        }
    }

    public @Nullable Resolved find(RangeVar name) {
        return find(QualifiedName.of(name, view()));
    }

    public @Nullable Resolved find(QualifiedName name) {
        return find(name.schema(), name.name());
    }

    public @Nullable Resolved find(@Nullable String schema, String name) {
        if (schema != null) {
            var namespace = view().namespace(schema);
            if (namespace == null) {
                return null;
            }
            checkUsable(namespace.oid());
            return find(namespace.oid(), name);
        }
        for (int namespace : view().searchPath()) {
            var found = find(namespace, name);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private @Nullable Resolved find(int namespace, String name) {
        var relation = view().relation(namespace, name);
        if (relation != null) {
            return new Resolved(relation, null);
        }
        var table = view().tableOfIndex(namespace, name);
        if (table != null) {
            for (var index : table.indexes()) {
                if (index.name().equals(name)) {
                    return new Resolved(table, index);
                }
            }
        }
        return null;
    }

    /// Looks up a relation or index, or throws 42P01 or 3F000.
    public Resolved get(RangeVar name) {
        var schema = QualifiedName.of(name, view()).schema();
        var found = find(schema, name.relname());
        if (found == null) {
            if (schema != null && view().namespace(schema) == null) {
                throw ObjectErrors.noSchema(schema);
            }
            throw ObjectErrors.noRelation(name.text());
        }
        return found;
    }

    /// Locks a relation that the statement is about to change.
    public void lock(Relation relation, int mode) {
        checkChangeable(relation.oid(), relation.name());
        locks.lock(relation, mode);
    }

    /// See [ObjectLocks#lockForSession].
    public void lockForSession(Relation table) {
        checkChangeable(table.oid(), table.name());
        var timeout = Objects.requireNonNull(backend().rawSetting("lock_timeout"));
        locks.lockForSession(table, Long.parseLong(timeout));
    }

    /// Builds the entries of an index, and shows the progress under the name of the command.
    public void fill(Relation table, Index index, String command) {
        if (table.isPartitioned()) {
            return;
        }
        var progress = context.env().session().progress();
        progress.begin(
                new Progress.Task(
                        command, table.oid(), index.oid(), "building index: scanning table"));
        progress.add(Progress.Counter.TUPLES_TOTAL, context.env().engine().sizes().liveRows(table));
        rewrite().fill(rewriteContext(), table, index);
    }

    /// Throws 55006 if this transaction still reads or writes the table, or has deferred checks on
    /// it.
    public void checkUnused(Relation table, String command) {
        boolean isRead = !command.equals(DROP_INDEX) && backend().hasCursorOn(table.oid());
        checkUnused(table, command, isRead);
    }

    /// Returns whether the session has no cursor, running write or pending trigger on a table.
    public boolean isUnused(Relation table) {
        var transaction = context.transaction();
        return !backend().hasCursorOn(table.oid())
                && !transaction.tables().isBeingWritten(table.oid())
                && !transaction.deferred().isPendingFor(table.oid());
    }

    /// Like [#checkUnused], for a change that leaves the rows and indexes to a query that reads
    /// them.
    public void checkNotWritten(Relation table, String command) {
        checkUnused(table, command, false);
    }

    private void checkUnused(Relation table, String command, boolean isRead) {
        var transaction = context.transaction();
        boolean isActive = isRead || transaction.tables().isBeingWritten(table.oid());
        boolean isPending =
                !command.equals(DROP_INDEX) && transaction.deferred().isPendingFor(table.oid());
        if (isActive || isPending) {
            throw new SqlException(
                    SqlState.OBJECT_IN_USE,
                    "cannot %s \"%s\" because it %s"
                            .formatted(
                                    command,
                                    table.name(),
                                    isActive
                                            ? "is being used by active queries in this session"
                                            : "has pending trigger events"));
        }
    }

    public void checkChangeable(int oid, String name) {
        if (CatalogKeys.isBuiltIn(oid)) {
            throw ObjectErrors.isSystemCatalog(name);
        }
    }
}
