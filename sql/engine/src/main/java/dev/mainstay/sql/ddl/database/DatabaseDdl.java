package dev.mainstay.sql.ddl.database;

import dev.mainstay.sql.access.SuperusersOnly;
import dev.mainstay.sql.ast.ObjectStmt.AlterDatabaseStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreatedbStmt;
import dev.mainstay.sql.ast.ObjectStmt.DropdbStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.CtypeMark;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.replication.SubscriptionDdl;
import dev.mainstay.sql.ddl.type.CollationDdl;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.largeobject.LargeObjectWriter;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.Objects;

/// CREATE, ALTER and DROP DATABASE, like PostgreSQL's `dbcommands.c`.
public final class DatabaseDdl {

    private final DdlStatement ddl;

    public DatabaseDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns a database that the current role owns. Throws 3D000 or 42501.
    public PgDatabase owned(String name) {
        var database = ddl.view().requireDatabase(name);
        ddl.permissions().checkOwner(database);
        SuperusersOnly.check(ddl.view(), database, ddl.view().requireRole(ddl.owner()));
        return database;
    }

    public void create(CreatedbStmt statement) {
        var options = new DatabaseOptions(statement.options(), DatabaseOptions.OF_CREATE);
        var ownerName = options.text("owner");
        int owner = ownerName == null ? ddl.owner() : ddl.role(ownerName);
        ddl.permissions().checkCreatesDatabases("create database");
        ddl.permissions().checkMember(owner);
        var template = template(Objects.requireNonNullElse(options.text("template"), "template1"));
        var database =
                options.applyTo(
                                new PgDatabase(
                                        ddl.newOid(),
                                        statement.dbname(),
                                        owner,
                                        false,
                                        true,
                                        -1,
                                        template.collate(),
                                        template.ctypeInUse(ddl.view()),
                                        template.icuLocale(),
                                        null,
                                        template.hasOtherStems(),
                                        template.areStemsChosen(),
                                        template.findsBothStems()))
                        .refreshed();
        DatabaseOptions.checkLocale(database, template);
        checkFree(database.name());
        ddl.locks.lockShared(template);
        if (template.allowsConnections()) {
            checkUnused(template, "source database", false);
        }
        ddl.put(database);
        DatabaseCopy.run(ddl, template, database);
        new StemmerChoice(ddl).afterCreate(database, template);
    }

    private PgDatabase template(String name) {
        var template = ddl.view().database(name);
        if (template == null) {
            throw new SqlException(
                    SqlState.INVALID_CATALOG_NAME,
                    "template database \"" + name + "\" does not exist");
        }
        if (!template.isTemplate() && !ddl.permissions().hasPrivilegesOf(template.owner())) {
            throw SqlErrors.denied("permission denied to copy database \"" + name + "\"");
        }
        SuperusersOnly.check(ddl.view(), template, ddl.view().requireRole(ddl.owner()));
        return template;
    }

    private void checkFree(String name) {
        if (ddl.view().database(name) != null
                || ddl.editor.isTaken(CatalogPrefix.DATABASE, 0, name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_DATABASE, "database \"" + name + "\" already exists");
        }
    }

    /// Throws 55006 if other sessions, on any member, stay connected to the database.
    private void checkUnused(PgDatabase database, String what, boolean isForced) {
        int others = ddl.context.env().session().signals().awaitUnused(database.oid(), isForced);
        if (others > 0) {
            throw new SqlException(
                            SqlState.OBJECT_IN_USE,
                            "%s \"%s\" is being accessed by other users"
                                    .formatted(what, database.name()))
                    .withDetail(
                            others == 1
                                    ? "There is 1 other session using the database."
                                    : "There are %d other sessions using the database."
                                            .formatted(others));
        }
    }

    public void alter(AlterDatabaseStmt statement) {
        var options = new DatabaseOptions(statement.options(), DatabaseOptions.OF_ALTER);
        var database = owned(statement.dbname());
        var changed = options.applyTo(database);
        if (isCurrent(database) && database.allowsConnections() && !changed.allowsConnections()) {
            throw SqlErrors.invalidParameter("cannot disallow connections for current database");
        }
        ddl.put(changed);
    }

    public void refreshCollation(String name) {
        var database = owned(name);
        var refreshed = database.refreshed();
        new CollationDdl(ddl)
                .reportVersion(database.collatorVersion(), refreshed.collatorVersion());
        ddl.put(refreshed);
    }

    public void rename(String old, String name) {
        var database = owned(old);
        ddl.permissions().checkCreatesDatabases("rename database");
        checkFree(name);
        if (isCurrent(database)) {
            throw SqlErrors.notSupported("current database cannot be renamed");
        }
        checkUnused(database, "database", false);
        ddl.put(database.with(name, database.owner()));
    }

    public void changeOwner(String name, int owner) {
        var database = ddl.view().requireDatabase(name);
        if (database.owner() != owner) {
            ddl.permissions().checkOwner(database);
            ddl.permissions().checkMember(owner);
            ddl.permissions().checkCreatesDatabases("change owner of database");
            ddl.put(database.with(name, owner));
        }
    }

    private boolean isCurrent(PgDatabase database) {
        return database.oid() == ddl.view().databaseOid();
    }

    public void drop(DropdbStmt statement) {
        if (statement.missingOk() && ddl.view().database(statement.dbname()) == null) {
            ddl.notice("database \"" + statement.dbname() + "\" does not exist, skipping");
            return;
        }
        var database = owned(statement.dbname());
        if (database.isTemplate()) {
            throw SqlErrors.wrongObjectType("cannot drop a template database");
        }
        if (isCurrent(database)) {
            throw new SqlException(
                    SqlState.OBJECT_IN_USE, "cannot drop the currently open database");
        }
        checkNoActiveSlots(database);
        SubscriptionDdl.checkNoneIn(database, ddl.view());
        checkUnused(database, "database", !statement.options().isEmpty());
        new SlotStore(ddl.context.transactions())
                .dropAllOf(database.oid(), ddl.context.transaction());
        // A session may have connected since, or run on a member that did not answer. The lock on
        // the database stops its DDL, and the locks on the tables stop its writes.
        ddl.drop(database);
        var objects = ddl.editor.newestCommitted(database.oid()).ownObjects();
        for (var object : objects) {
            if (object instanceof Relation relation) {
                dropRows(database, relation);
            }
        }
        LargeObjectWriter.discardAll(ddl.context.transaction(), database.oid());
        ddl.editor.empty(database.oid(), objects);
        ddl.view().objects().stream()
                .filter(object -> describes(object, database))
                .toList()
                .forEach(ddl::drop);
    }

    private void checkNoActiveSlots(PgDatabase database) {
        long active =
                ddl.context.env().session().slots().all().stream()
                        .filter(slot ->
                                slot.definition().database() == database.oid()
                                        && slot.activeProcess() != null)
                        .count();
        if (active > 0) {
            throw new SqlException(
                            SqlState.OBJECT_IN_USE,
                            "database \"%s\" is used by an active logical replication slot"
                                    .formatted(database.name()))
                    .withDetail(
                            active == 1
                                    ? "There is 1 active slot."
                                    : "There are %d active slots.".formatted(active));
        }
    }

    private void dropRows(PgDatabase database, Relation relation) {
        ddl.context.transaction().tables().lockExclusivelyIn(database.oid(), relation.oid());
        for (int storage : relation.storages()) {
            ddl.rewrite().discard(ddl.rewriteContext(), storage, false);
        }
    }

    private static boolean describes(CatalogObject object, PgDatabase database) {
        int oid = database.oid();
        return switch (object) {
            case CtypeMark mark -> mark.database() == oid;
            case RoleSettings settings -> settings.database() == oid;
            case Comment c -> c.catalog() == BuiltInObjects.CLASS_DATABASE && c.object() == oid;
            case Grants g -> g.catalog() == BuiltInObjects.CLASS_DATABASE && g.object() == oid;
            default -> false;
        };
    }
}
