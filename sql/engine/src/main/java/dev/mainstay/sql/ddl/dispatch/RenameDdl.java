package dev.mainstay.sql.ddl.dispatch;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.ObjectStmt.AlterObjectSchemaStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectStmt.RenameStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.RelationKinds;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.ddl.database.DatabaseDdl;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.ddl.extension.ExtensionMove;
import dev.mainstay.sql.ddl.replication.PublicationDdl;
import dev.mainstay.sql.ddl.replication.SubscriptionDdl;
import dev.mainstay.sql.ddl.role.RoleDdl;
import dev.mainstay.sql.ddl.role.RolePermissions;
import dev.mainstay.sql.ddl.routine.AlterRoutine;
import dev.mainstay.sql.ddl.routine.OperatorDdl;
import dev.mainstay.sql.ddl.table.InheritanceRules;
import dev.mainstay.sql.ddl.table.NotNullDdl;
import dev.mainstay.sql.ddl.table.PolicyDdl;
import dev.mainstay.sql.ddl.table.StatisticsDdl;
import dev.mainstay.sql.ddl.table.TriggerDdl;
import dev.mainstay.sql.ddl.type.CollationDdl;
import dev.mainstay.sql.ddl.type.DomainDdl;
import dev.mainstay.sql.ddl.type.TextSearchDdl;
import dev.mainstay.sql.ddl.type.TypeDdl;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// ALTER … RENAME and SET SCHEMA. Stored SQL that names the object is rewritten.
final class RenameDdl {

    private final DdlStatement ddl;

    RenameDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns the relation, or null if it is missing and `missingOk` is set.
    private DdlStatement.@Nullable Resolved find(@Nullable RangeVar name, boolean missingOk) {
        if (name == null) {
            throw new IllegalStateException("no relation is named");
        }
        if (missingOk && ddl.find(name) == null) {
            ddl.notice("relation \"" + name.relname() + "\" does not exist, skipping");
            return null;
        }
        return ddl.get(name);
    }

    void run(RenameStmt statement) {
        var name = statement.newname();
        switch (statement.renameType()) {
            case COLUMN, ATTRIBUTE -> column(statement);
            case TABCONSTRAINT -> constraint(statement);
            case SCHEMA -> schema(name(statement), name);
            case ROLE -> role(name(statement), name);
            case TYPE, DOMAIN -> type(statement);
            case DOMCONSTRAINT -> domainConstraint(statement);
            case TRIGGER -> trigger(statement);
            case POLICY -> new PolicyDdl(ddl).rename(object(statement).names(), name);
            case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE ->
                    new AlterRoutine(ddl).rename(statement.renameType(), object(statement), name);
            case STATISTIC_EXT -> new StatisticsDdl(ddl).rename(object(statement).names(), name);
            case COLLATION -> new CollationDdl(ddl).rename(object(statement).names(), name);
            case TSCONFIGURATION, TSDICTIONARY ->
                    new TextSearchDdl(ddl)
                            .rename(statement.renameType(), object(statement).names(), name);
            case PUBLICATION -> new PublicationDdl(ddl).rename(name(statement), name);
            case SUBSCRIPTION -> new SubscriptionDdl(ddl).rename(name(statement), name);
            case DATABASE -> new DatabaseDdl(ddl).rename(name(statement), name);
            case TABLE, VIEW, MATVIEW, SEQUENCE, INDEX, FOREIGN_TABLE -> relation(statement);
            default ->
                    throw SqlException.unsupported(
                            "ALTER " + statement.renameType().keywords() + " … RENAME");
        }
    }

    private void trigger(RenameStmt statement) {
        var names = object(statement).names();
        var table = QualifiedName.ofParent(names, ddl.view());
        var found = ddl.find(table);
        if (found == null) {
            throw ObjectErrors.noRelation(table.name());
        }
        ddl.permissions().checkOwner(found);
        ddl.lock(found.relation(), TableLockMode.ACCESS_EXCLUSIVE);
        new TriggerDdl(ddl).rename(found.relation(), names.getLast(), statement.newname());
    }

    private static ObjectWithArgs object(RenameStmt statement) {
        var object = statement.object();
        if (object == null) {
            throw new IllegalStateException("no object is named");
        }
        return object;
    }

    private static String name(RenameStmt statement) {
        var object = statement.object();
        var part = statement.subname();
        return object != null ? object.names().getLast() : String.valueOf(part);
    }

    private void relation(RenameStmt statement) {
        var found = find(statement.relation(), statement.missingOk());
        if (found == null) {
            return;
        }
        var type = statement.renameType();
        // ALTER TABLE and ALTER INDEX rename any kind of relation.
        if (type != ObjectType.TABLE && type != ObjectType.INDEX) {
            RelationKinds.check(found, type);
        }
        var relation = found.relation();
        ddl.permissions().checkOwner(found);
        ddl.permissions().checkCreate(relation.namespace());
        ddl.lock(
                relation,
                found.index() == null
                        ? TableLockMode.ACCESS_EXCLUSIVE
                        : TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        var name = statement.newname();
        new NameAvailability(ddl).exists(relation.namespace(), name, false);
        var index = found.index();
        if (index != null) {
            renameIndex(relation, index, name);
            return;
        }
        if (relation.rowType() != 0) {
            new NameAvailability(ddl).checkRowType(relation.namespace(), name);
        }
        var draft = new RelationDraft(relation);
        draft.name = name;
        new NotNullDdl(ddl, draft).keepNames(relation);
        replace(draft.build());
    }

    /// Stores a renamed relation, and rewrites the stored SQL that names it.
    private void replace(Relation relation) {
        var texts = new StoredSqlRewrite(ddl, relation.oid());
        ddl.put(relation);
        texts.finish();
    }

    private void renameIndex(Relation table, Index index, String name) {
        var draft = new RelationDraft(table);
        draft.indexes.replaceAll(
                known -> known.oid() == index.oid() ? known.withName(name) : known);
        draft.constraints.replaceAll(known ->
                known.kind() != ConstraintKind.FOREIGN_KEY && known.index() == index.oid()
                        ? known.withName(name)
                        : known);
        // A function's body may name the constraint in ON CONFLICT.
        if (ddl.view().mentioning(table.oid()).stream().anyMatch(Routine.class::isInstance)) {
            replace(draft.build());
        } else {
            ddl.put(draft.build());
        }
    }

    private void column(RenameStmt statement) {
        var found = find(statement.relation(), statement.missingOk());
        if (found == null) {
            return;
        }
        var relation = found.relation();
        ddl.permissions().checkOwner(found);
        ddl.lock(relation, TableLockMode.ACCESS_EXCLUSIVE);
        var old = String.valueOf(statement.subname());
        var column = relation.column(old);
        if (column == null) {
            SystemColumnNames.checkNotSystem("rename", old);
            throw ObjectErrors.noColumn(old);
        }
        for (var child : inheritance(statement, relation).renamedWith(old, true)) {
            ddl.permissions().checkOwner(new DdlStatement.Resolved(child, null));
            ddl.lock(child, TableLockMode.ACCESS_EXCLUSIVE);
            renameColumn(ddl.current(child.oid()), old, statement.newname());
        }
        renameColumn(ddl.current(relation.oid()), old, statement.newname());
    }

    private InheritanceRules inheritance(RenameStmt statement, Relation table) {
        return new InheritanceRules(ddl.view(), table, !requireNonNull(statement.relation()).inh());
    }

    private void renameColumn(Relation relation, String old, String name) {
        if (relation.column(name) != null) {
            throw new SqlException(
                    SqlState.DUPLICATE_COLUMN,
                    "column \"%s\" of relation \"%s\" already exists"
                            .formatted(name, relation.name()));
        }
        SystemColumnNames.checkNotSystem(name);
        var draft = new RelationDraft(relation);
        draft.change(requireNonNull(relation.column(old)), changed -> changed.withName(name));
        new NotNullDdl(ddl, draft).keepNames(relation);
        replace(draft.build());
    }

    private void constraint(RenameStmt statement) {
        var found = find(statement.relation(), statement.missingOk());
        if (found == null) {
            return;
        }
        var relation = found.relation();
        ddl.permissions().checkOwner(found);
        ddl.lock(relation, TableLockMode.ACCESS_EXCLUSIVE);
        var old = String.valueOf(statement.subname());
        var constraint = relation.constraint(old);
        if (constraint == null) {
            renameNotNull(statement, relation, old);
            return;
        }
        var name = statement.newname();
        var index =
                constraint.kind() == ConstraintKind.FOREIGN_KEY
                        ? null
                        : relation.index(constraint.index());
        if (index != null) {
            new NameAvailability(ddl).exists(relation.namespace(), name, false);
            renameIndex(relation, index, name);
            return;
        }
        if (InheritanceTree.isInheritable(constraint)) {
            for (var child : inheritance(statement, relation).renamedWith(old, false)) {
                ddl.permissions().checkOwner(new DdlStatement.Resolved(child, null));
                renameConstraint(child, old, name);
            }
        }
        renameConstraint(relation, old, name);
    }

    private void renameNotNull(RenameStmt statement, Relation table, String old) {
        var constraint = NotNullConstraint.named(NotNullConstraint.of(table), old);
        if (constraint == null) {
            throw ObjectErrors.noConstraint(old, table.name());
        }
        var column = constraint.column();
        if (NotNullConstraint.sources(ddl.view(), table, column.name()) > 0) {
            throw SqlErrors.invalidTable("cannot rename inherited constraint \"" + old + "\"");
        }
        var tables = new ArrayList<>(List.of(table));
        if (column.passesNotNullDown()) {
            tables.addAll(inheritance(statement, table).renamedWith(old, false));
        }
        for (var one : tables) {
            var own = NotNullConstraint.named(NotNullConstraint.of(one), old);
            if (own != null && own.column().name().equals(column.name())) {
                ddl.permissions().checkOwner(new DdlStatement.Resolved(one, null));
                ddl.lock(one, TableLockMode.ACCESS_EXCLUSIVE);
                var draft = new RelationDraft(one);
                new NotNullDdl(ddl, draft).rename(own, statement.newname());
                ddl.put(draft.build());
            }
        }
    }

    private void renameConstraint(Relation relation, String old, String name) {
        var draft = new RelationDraft(relation);
        draft.checkNewConstraintName(name);
        draft.constraints.replaceAll(
                known -> known.name().equals(old) ? known.withName(name) : known);
        ddl.put(draft.build());
    }

    private void schema(String old, String name) {
        var namespace = ddl.view().requireNamespace(old);
        ddl.permissions().checkOwner(namespace);
        ddl.permissions().checkCreateInDatabase();
        if (BuiltInObjects.isFixed(namespace.oid())) {
            throw SqlErrors.denied("permission denied: \"" + old + "\" is a system schema");
        }
        if (ddl.view().namespace(name) != null
                || ddl.editor.isTaken(CatalogPrefix.SCHEMA, 0, name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_SCHEMA, "schema \"" + name + "\" already exists");
        }
        if (name.startsWith("pg_")) {
            throw new SqlException(
                            SqlState.RESERVED_NAME, "unacceptable schema name \"" + name + "\"")
                    .withDetail("The prefix \"pg_\" is reserved for system schemas.");
        }
        var texts = StoredSqlRewrite.ofUsers(ddl, namespace.oid());
        ddl.put(new Namespace(namespace.oid(), name, namespace.owner()));
        texts.finish();
    }

    private void role(String old, String name) {
        var role = ddl.view().requireRole(old);
        if (role.oid() == ddl.identity().sessionRole() || role.oid() == ddl.owner()) {
            throw SqlErrors.notSupported(
                    (role.oid() == ddl.identity().sessionRole() ? "session" : "current")
                            + " user cannot be renamed");
        }
        RoleDdl.checkNotReserved(old);
        RoleDdl.checkNotReserved(name);
        if (ddl.view().role(name) != null || ddl.editor.isTaken(CatalogPrefix.ROLE, 0, name)) {
            throw SqlErrors.duplicateObject("role \"" + name + "\" already exists");
        }
        new RolePermissions(ddl).checkRename(role, name);
        new RoleDdl(ddl).keepKey(role);
        ddl.put(role.withName(name));
    }

    /// Returns the composite type with this name, which the user must own.
    private Relation composite(TypeName written) {
        int oid = TypeResolver.resolve(written, ddl.view()).type();
        var known = ddl.view().type(oid);
        var relation = known == null ? null : ddl.view().relation(known.relation());
        if (relation == null || relation.kind() != RelationKind.COMPOSITE_TYPE) {
            throw ObjectErrors.wrongKind(written.text(), "a composite type");
        }
        ddl.permissions().checkTypeOwner(oid, relation.owner());
        return relation;
    }

    private void type(RenameStmt statement) {
        var object = statement.object();
        var written = object == null ? null : object.type();
        if (written == null) {
            throw new IllegalStateException("no type is named");
        }
        var type = new TypeDdl(ddl).get(written.names());
        if (type == null) {
            var relation = composite(written);
            new NameAvailability(ddl).checkRowType(relation.namespace(), statement.newname());
            var draft = new RelationDraft(relation);
            draft.name = statement.newname();
            replace(draft.build());
            return;
        }
        ddl.permissions().checkOwner(type);
        new TypeDdl(ddl).checkFree(type.namespace(), statement.newname());
        var texts = StoredSqlRewrite.ofUsers(ddl, type.oid());
        var renamed = moved(type, type.namespace(), statement.newname());
        if (type.isNotNull()) {
            renamed =
                    renamed.withNotNull(
                            type.notNull().withName(NotNullConstraint.of(type).getFirst().name()));
        }
        ddl.put(renamed);
        texts.finish();
    }

    private static UserType moved(UserType type, int namespace, String name) {
        return type.withNamespace(namespace).withName(name);
    }

    private void domainConstraint(RenameStmt statement) {
        var object = statement.object();
        var written = object == null ? null : object.type();
        var domain = written == null ? null : new TypeDdl(ddl).get(written.names());
        var old = String.valueOf(statement.subname());
        if (domain == null) {
            throw ObjectErrors.noType(written == null ? "" : written.text());
        }
        ddl.permissions().checkOwner(domain);
        if (NotNullConstraint.named(NotNullConstraint.of(domain), old) != null) {
            DomainDdl.checkFree(domain, statement.newname());
            ddl.put(domain.withNotNull(domain.notNull().withName(statement.newname())));
            return;
        }
        if (domain.checks().stream().noneMatch(check -> check.name().equals(old))) {
            throw SqlErrors.undefinedObject(
                    "constraint \"%s\" for domain \"%s\" does not exist"
                            .formatted(old, domain.name()));
        }
        var checks =
                domain.checks().stream()
                        .map(check ->
                                check.name().equals(old)
                                        ? new UserType.Check(
                                                check.oid(),
                                                statement.newname(),
                                                check.expression(),
                                                check.isValidated())
                                        : check)
                        .toList();
        ddl.put(domain.withDomainChecks(checks));
    }

    void run(AlterObjectSchemaStmt statement) {

        var object = statement.object();
        if (object != null && statement.objectType() == ObjectType.EXTENSION) {
            new ExtensionMove(ddl, object.names().getLast(), ddl.namespace(statement.newschema()))
                    .run();
            return;
        }
        // As in PostgreSQL, the schema is looked up after the object.
        IntSupplier target = () -> targetSchema(statement);
        var written = object == null ? null : object.type();
        if (written != null) {
            var type = new TypeDdl(ddl).get(written.names());
            if (type != null) {
                int namespace = target.getAsInt();
                ddl.permissions().checkCreate(namespace);
                ddl.permissions().checkOwner(type);
                new TypeDdl(ddl).checkFree(namespace, type.name());
                var texts = StoredSqlRewrite.ofUsers(ddl, type.oid());
                ddl.put(moved(type, namespace, type.name()));
                texts.finish();
                return;
            }
            move(new DdlStatement.Resolved(composite(written), null), ObjectType.TYPE, target);
            return;
        }
        if (object != null && statement.objectType() == ObjectType.STATISTIC_EXT) {
            new StatisticsDdl(ddl).setSchema(object.names(), target);
            return;
        }
        if (object != null && statement.objectType() == ObjectType.COLLATION) {
            new CollationDdl(ddl).setSchema(object.names(), target);
            return;
        }
        if (object != null && TextSearchDdl.concerns(statement.objectType())) {
            new TextSearchDdl(ddl).move(statement.objectType(), object.names(), target);
            return;
        }

        if (object != null && statement.objectType() == ObjectType.OPERATOR) {
            new OperatorDdl(ddl).move(object, target);
            return;
        }
        boolean isRoutine =
                switch (statement.objectType()) {
                    case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> true;
                    default -> false;
                };
        if (object != null && isRoutine) {
            new AlterRoutine(ddl).move(statement.objectType(), object, target);
            return;
        }
        if (statement.relation() == null) {
            throw SqlException.unsupported(
                    "ALTER " + statement.objectType().keywords() + " … SET SCHEMA");
        }
        var found = find(statement.relation(), statement.missingOk());
        if (found != null) {
            move(found, statement.objectType(), target);
        }
    }

    private int targetSchema(AlterObjectSchemaStmt statement) {
        int namespace = ddl.namespace(statement.newschema());
        ddl.checkCreatable(namespace, "");
        return namespace;
    }

    private void move(DdlStatement.Resolved found, ObjectType type, IntSupplier target) {
        var relation = found.relation();
        ddl.permissions().checkOwner(found);
        if (type != ObjectType.TABLE || found.index() != null) {
            RelationKinds.check(found, type);
        }
        ddl.lock(relation, TableLockMode.ACCESS_EXCLUSIVE);
        int namespace = target.getAsInt();
        ddl.permissions().checkCreate(namespace);
        if (relation.namespace() == namespace) {
            return;
        }
        var sequence = relation.sequence();
        if (sequence != null && sequence.ownerTable() != 0) {
            var owner = ddl.view().relation(sequence.ownerTable());
            throw SqlErrors.notSupported("cannot move an owned sequence into another schema")
                    .withDetail(
                            "Sequence \"%s\" is linked to table \"%s\"."
                                    .formatted(relation.name(), owner == null ? "" : owner.name()));
        }
        var texts = StoredSqlRewrite.ofUsers(ddl, relation.oid());
        moveOne(relation, namespace);
        for (var other : ddl.view().relationsMentioning(relation.oid())) {
            var owned = other.sequence();
            if (owned != null && owned.ownerTable() == relation.oid()) {
                moveOne(other, namespace);
            }
        }
        texts.finish();
    }

    private void moveOne(Relation relation, int namespace) {
        if (ddl.view().relation(namespace, relation.name()) != null) {
            var schema = ddl.view().namespace(namespace);
            throw new SqlException(
                    SqlState.DUPLICATE_TABLE,
                    "relation \"%s\" already exists in schema \"%s\""
                            .formatted(relation.name(), schema == null ? "" : schema.name()));
        }
        assert namespace != BuiltInObjects.PG_CATALOG;
        var draft = new RelationDraft(relation);
        draft.namespace = namespace;
        ddl.put(draft.build());
    }
}
