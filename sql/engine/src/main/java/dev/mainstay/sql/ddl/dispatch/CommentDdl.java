package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.ObjectStmt.CommentStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.RelationKinds;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.ddl.database.DatabaseDdl;
import dev.mainstay.sql.ddl.extension.ExtensionDdl;
import dev.mainstay.sql.ddl.replication.PublicationDdl;
import dev.mainstay.sql.ddl.replication.SubscriptionDdl;
import dev.mainstay.sql.ddl.role.LargeObjectDdl;
import dev.mainstay.sql.ddl.role.RolePermissions;
import dev.mainstay.sql.ddl.routine.CastDdl;
import dev.mainstay.sql.ddl.routine.OperatorDdl;
import dev.mainstay.sql.ddl.table.PolicyDdl;
import dev.mainstay.sql.ddl.table.StatisticsDdl;
import dev.mainstay.sql.ddl.table.TriggerDdl;
import dev.mainstay.sql.ddl.type.CollationDdl;
import dev.mainstay.sql.ddl.type.TextSearchDdl;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.List;
import java.util.Objects;

/// COMMENT ON.
final class CommentDdl {

    private final DdlStatement ddl;

    CommentDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    void run(CommentStmt statement) {
        if (statement.objtype() == ObjectType.LARGEOBJECT) {
            new LargeObjectDdl(ddl).comment(statement.object(), statement.comment());
            return;
        }
        if (commentNotNull(statement)) {
            return;
        }
        var node = find(statement.objtype(), statement.object());
        var text = statement.comment();
        if (text != null && !text.isEmpty()) {
            ddl.put(new Comment(node.catalog(), node.object(), node.column(), text));
            return;
        }
        var known = ddl.view().comment(node.catalog(), node.object(), node.column());
        if (known != null) {
            ddl.drop(new Comment(node.catalog(), node.object(), node.column(), known));
        }
    }

    /// Stores the comment of a NOT NULL constraint in the descriptor of its table or domain.
    /// Returns false for any other object.
    private boolean commentNotNull(CommentStmt statement) {
        var names = statement.object().names();
        var written = statement.object().type();
        var text = Objects.requireNonNullElse(statement.comment(), "");
        if (statement.objtype() == ObjectType.TABCONSTRAINT) {
            var found = get(names.subList(0, names.size() - 1));
            var constraint =
                    NotNullConstraint.named(
                            NotNullConstraint.of(found.relation()), names.getLast());
            if (constraint != null) {
                ddl.permissions().checkOwner(found, "relation");
                ddl.lock(found.relation(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
                var draft = new RelationDraft(found.relation());
                draft.change(
                        constraint.column(),
                        column -> column.withNotNull(column.notNull().withComment(text)));
                ddl.put(draft.build());
            }
            return constraint != null;
        }
        var domain =
                statement.objtype() == ObjectType.DOMCONSTRAINT && written != null
                        ? ddl.view().userType(TypeResolver.resolve(written, ddl.view()).type())
                        : null;
        if (domain == null
                || NotNullConstraint.named(NotNullConstraint.of(domain), names.getLast()) == null) {
            return false;
        }
        ddl.permissions().checkOwner(domain);
        ddl.put(domain.withNotNull(domain.notNull().withComment(text)));
        return true;
    }

    /// Finds an object, which the user must own.
    ObjectAddress find(ObjectType type, ObjectWithArgs object) {
        var names = object.names();
        return switch (type) {
            case TABLE, VIEW, MATVIEW, SEQUENCE, INDEX, FOREIGN_TABLE ->
                    new ObjectAddress(BuiltInObjects.CLASS_RELATION, relation(type, names), 0);
            case COLUMN -> column(names);
            case TABCONSTRAINT -> constraint(names);
            case DOMCONSTRAINT -> domainConstraint(object);
            case TRIGGER -> trigger(names);
            case POLICY -> policy(names);
            case TYPE, DOMAIN -> {
                var written = object.type();
                if (written == null) {
                    throw ObjectErrors.noType(String.join(".", names));
                }
                int oid = TypeResolver.resolve(written, ddl.view()).type();
                checkTypeOwner(oid);
                yield new ObjectAddress(BuiltInObjects.CLASS_TYPE, oid, 0);
            }
            case SCHEMA -> {
                int oid = ddl.namespace(names.getFirst());
                var namespace = ddl.view().namespace(oid);
                if (namespace != null) {
                    ddl.permissions().checkOwner(namespace);
                }
                yield new ObjectAddress(BuiltInObjects.CLASS_NAMESPACE, oid, 0);
            }
            case ROLE -> {
                int oid = ddl.role(names.getFirst());
                new RolePermissions(ddl).checkComment(oid);
                yield new ObjectAddress(BuiltInObjects.CLASS_ROLE, oid, 0);
            }
            case OPERATOR -> new OperatorDdl(ddl).owned(object).address();
            case CAST -> new CastDdl(ddl).owned(object).address();
            case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> {
                var routine = new RoutineNames(ddl).get(type, object);
                ddl.permissions().checkOwner(routine);
                yield ObjectDependencies.procedure(routine.oid());
            }
            case EXTENSION -> {
                var extension = new ExtensionDdl(ddl).get(names.getLast());
                ddl.permissions().checkOwner(extension);
                yield new ObjectAddress(BuiltInObjects.CLASS_EXTENSION, extension.oid(), 0);
            }
            case STATISTIC_EXT -> new StatisticsDdl(ddl).owned(names).address();
            case COLLATION -> new CollationDdl(ddl).changeable(names).address();
            case TSCONFIGURATION, TSDICTIONARY ->
                    new TextSearchDdl(ddl).owned(type, names).address();
            case PUBLICATION ->
                    PublicationDdl.address(new PublicationDdl(ddl).owned(names.getFirst()));
            case SUBSCRIPTION ->
                    SubscriptionDdl.address(new SubscriptionDdl(ddl).owned(names.getFirst()));
            case DATABASE ->
                    new ObjectAddress(
                            BuiltInObjects.CLASS_DATABASE,
                            new DatabaseDdl(ddl).owned(names.getFirst()).oid(),
                            0);
            default -> throw SqlException.unsupported("COMMENT ON " + type.keywords());
        };
    }

    private ObjectAddress trigger(List<String> names) {
        var found = get(names.subList(0, names.size() - 1));
        ddl.permissions().checkOwner(found, "relation");
        var trigger = TriggerDdl.get(found.relation(), names.getLast());
        return new ObjectAddress(BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0);
    }

    private void checkTypeOwner(int type) {
        var user = ddl.view().userType(type);
        var known = ddl.view().type(type);
        var relation = known == null ? null : ddl.view().relation(known.relation());
        int owner = relation == null ? BuiltInObjects.SUPERUSER : relation.owner();
        ddl.permissions().checkTypeOwner(type, user == null ? owner : user.owner());
    }

    private DdlStatement.Resolved get(List<String> names) {
        var schema = QualifiedName.ofRelation(names, ddl.view()).schema();
        var found = ddl.find(schema, names.getLast());
        if (found == null) {
            if (schema != null) {
                ddl.namespace(schema);
            }
            throw ObjectErrors.noRelation(String.join(".", names));
        }
        return found;
    }

    private int relation(ObjectType type, List<String> names) {
        var found = get(names);
        RelationKinds.check(found, type);
        var index = found.index();
        int oid = index == null ? found.relation().oid() : index.oid();
        ddl.permissions().checkOwner(found);
        ddl.checkChangeable(oid, found.name());
        if (index == null) {
            ddl.locks.lockShared(found.relation(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        }
        return oid;
    }

    private ObjectAddress column(List<String> names) {
        var found = get(names.subList(0, names.size() - 1));
        ddl.permissions().checkOwner(found, "relation");
        var relation = found.relation();
        ddl.checkChangeable(relation.oid(), relation.name());
        ddl.locks.lockShared(relation, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        var column = relation.requireColumn(names.getLast());
        return new ObjectAddress(BuiltInObjects.CLASS_RELATION, relation.oid(), column.number());
    }

    private ObjectAddress policy(List<String> names) {
        var found = get(names.subList(0, names.size() - 1));
        var policy = PolicyDdl.get(found.relation(), names.getLast());
        ddl.permissions().checkOwner(found, "relation");
        return policy.address();
    }

    private ObjectAddress constraint(List<String> names) {
        var found = get(names.subList(0, names.size() - 1));
        ddl.permissions().checkOwner(found, "relation");
        var relation = found.relation();
        var constraint = relation.constraint(names.getLast());
        if (constraint == null) {
            throw ObjectErrors.noConstraint(names.getLast(), relation.name());
        }
        return new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0);
    }

    private ObjectAddress domainConstraint(ObjectWithArgs object) {
        var written = object.type();
        var name = object.names().getLast();
        if (written != null) {
            var domain = ddl.view().userType(TypeResolver.resolve(written, ddl.view()).type());
            if (domain != null) {
                ddl.permissions().checkOwner(domain);
                for (var check : domain.checks()) {
                    if (check.name().equals(name)) {
                        return new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, check.oid(), 0);
                    }
                }
            }
        }
        throw SqlErrors.undefinedObject("constraint \"" + name + "\" for domain does not exist");
    }
}
