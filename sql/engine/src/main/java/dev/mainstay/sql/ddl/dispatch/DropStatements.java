package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.ObjectStmt.DropStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationKinds;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.ddl.extension.ExtensionDdl;
import dev.mainstay.sql.ddl.replication.PublicationDdl;
import dev.mainstay.sql.ddl.routine.CastDdl;
import dev.mainstay.sql.ddl.routine.OperatorDdl;
import dev.mainstay.sql.ddl.table.PolicyDdl;
import dev.mainstay.sql.ddl.table.StatisticsDdl;
import dev.mainstay.sql.ddl.type.CollationDdl;
import dev.mainstay.sql.ddl.type.TextSearchDdl;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.system.ObjectDependencies;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// DROP of named objects: resolves them, checks ownership, and passes them to [ObjectRemoval].
final class DropStatements {

    private final DdlStatement ddl;

    DropStatements(DdlStatement ddl) {
        this.ddl = ddl;
    }

    void run(DropStmt statement) {
        new ObjectRemoval(ddl).drop(find(statement), statement.behavior());
    }

    /// Resolves the statement's objects, and checks that the user may drop them.
    List<ObjectAddress> find(DropStmt statement) {
        var nodes = new ArrayList<ObjectAddress>();
        for (var object : statement.objects()) {
            var node = find(statement, object);
            if (node != null && !nodes.contains(node)) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    /// Resolves an object. Returns null if it is missing and the statement says IF EXISTS.
    private @Nullable ObjectAddress find(DropStmt statement, ObjectWithArgs object) {
        return switch (statement.removeType()) {
            case TABLE, VIEW, MATVIEW, SEQUENCE, INDEX, FOREIGN_TABLE ->
                    relation(statement, object.names());
            case TYPE, DOMAIN -> type(statement, object);
            case EXTENSION -> {
                var name = object.names().getLast();
                ExtensionDdl.checkDroppable(name);
                var extension = new ExtensionDdl(ddl).find(name);
                if (extension != null) {
                    ddl.permissions().checkOwner(extension);
                }
                yield extension == null
                        ? absent(statement, ExtensionDdl.missing(name))
                        : new ObjectAddress(BuiltInObjects.CLASS_EXTENSION, extension.oid(), 0);
            }
            case COLLATION -> new CollationDdl(ddl).toDrop(object.names(), statement.missingOk());
            case PUBLICATION -> {
                var name = object.names().getFirst();
                yield Publication.find(ddl.view(), name) == null
                        ? missing(statement, object)
                        : PublicationDdl.address(new PublicationDdl(ddl).owned(name));
            }
            case TSCONFIGURATION, TSDICTIONARY -> {
                var found = new TextSearchDdl(ddl).toDrop(statement.removeType(), object.names());
                yield found == null ? missing(statement, object) : found;
            }
            case SCHEMA -> schema(statement, object.names().getFirst());
            case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE ->
                    ifExists(statement, () -> routine(statement, object));
            case TRIGGER -> trigger(statement, object);
            case POLICY -> {
                var policy = new PolicyDdl(ddl).find(object.names());
                yield policy == null ? missing(statement, object) : policy;
            }
            case OPERATOR -> ifExists(statement, () -> new OperatorDdl(ddl).droppable(object));
            case STATISTIC_EXT ->
                    ifExists(statement, () -> new StatisticsDdl(ddl).droppable(object.names()));
            case CAST -> ifExists(statement, () -> new CastDdl(ddl).owned(object).address());
            default -> missing(statement, object);
        };
    }

    /// Resolves an object whose name includes types. IF EXISTS also excuses a missing type or
    /// schema.
    private @Nullable ObjectAddress ifExists(DropStmt statement, Supplier<ObjectAddress> lookUp) {
        try {
            return lookUp.get();
        } catch (SqlException e) {
            if (e.state() == SqlState.UNDEFINED_FUNCTION
                    || e.state() == SqlState.UNDEFINED_OBJECT
                    || e.state() == SqlState.INVALID_SCHEMA_NAME) {
                return absent(statement, e);
            }
            throw e;
        }
    }

    private @Nullable ObjectAddress trigger(DropStmt statement, ObjectWithArgs object) {
        var names = object.names();
        var found = ddl.find(QualifiedName.ofParent(names, ddl.view()));
        if (found == null) {
            return missing(statement, object);
        }
        for (var trigger : found.relation().triggers()) {
            if (trigger.name().equals(names.getLast())) {
                ddl.permissions().checkOwner(found, "relation");
                return new ObjectAddress(BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0);
            }
        }
        // A transaction that has locked the table may yet create the trigger.
        ddl.locks.lockShared(found.relation());
        return missing(statement, object);
    }

    private @Nullable ObjectAddress routine(DropStmt statement, ObjectWithArgs object) {
        Routine routine;
        try {
            routine = new RoutineNames(ddl).get(statement.removeType(), object);
        } catch (SqlException e) {
            if (e.state() == SqlState.UNDEFINED_FUNCTION && statement.missingOk()) {
                return missing(statement, object);
            }
            boolean lacksPart =
                    e.state() == SqlState.INVALID_SCHEMA_NAME
                            || e.state() == SqlState.UNDEFINED_OBJECT;
            if (lacksPart && statement.missingOk()) {
                ddl.notice(e.getMessage() + ", skipping");
                return null;
            }
            throw e;
        }
        if (statement.removeType() == ObjectType.FUNCTION
                && routine.kind() == RoutineKind.AGGREGATE) {
            throw SqlErrors.wrongObjectType(
                            "\"" + String.join(".", object.names()) + "\" is an aggregate function")
                    .withHint("Use DROP AGGREGATE to drop aggregate functions.");
        }
        if (!ddl.permissions().ownsSchema(routine.namespace())) {
            ddl.permissions().checkOwner(routine);
        }
        return ObjectDependencies.procedure(routine.oid());
    }

    private @Nullable ObjectAddress relation(DropStmt statement, List<String> names) {
        var type = statement.removeType();
        var schema = QualifiedName.ofRelation(names, ddl.view()).schema();
        if (schema != null && ddl.view().namespace(schema) == null) {
            return absent(statement, ObjectErrors.noSchema(schema));
        }
        var found = ddl.find(schema, names.getLast());
        var kind = type.keywords().toLowerCase(Locale.ROOT);
        if (found == null) {
            boolean isIndex = type == ObjectType.INDEX;
            return absent(
                    statement,
                    new SqlException(
                            isIndex ? SqlState.UNDEFINED_OBJECT : SqlState.UNDEFINED_TABLE,
                            kind + " \"" + names.getLast() + "\" does not exist"));
        }
        if (!RelationKinds.is(found.kind(), type)) {
            throw ObjectErrors.wrongKind(found.name(), RelationKinds.article(type))
                    .withHint(
                            "Use DROP "
                                    + keyword(found.kind())
                                    + " to remove "
                                    + article(found.kind())
                                    + ".");
        }
        var index = found.index();
        int oid = index == null ? found.relation().oid() : index.oid();
        if (!ddl.permissions().ownsSchema(found.relation().namespace())) {
            ddl.permissions().checkOwner(found);
        }
        ddl.checkChangeable(oid, found.name());
        return ObjectDependencies.relation(oid, 0);
    }

    private static String keyword(RelationKind kind) {
        return switch (kind) {
            case VIEW -> "VIEW";
            case MATERIALIZED_VIEW -> "MATERIALIZED VIEW";
            case SEQUENCE -> "SEQUENCE";
            case INDEX -> "INDEX";
            case COMPOSITE_TYPE -> "TYPE";
            case TABLE, PARTITIONED_TABLE -> "TABLE";
        };
    }

    private static String article(RelationKind kind) {
        var words = keyword(kind).toLowerCase(Locale.ROOT);
        return (kind == RelationKind.INDEX ? "an " : "a ") + words;
    }

    private @Nullable ObjectAddress absent(DropStmt statement, SqlException error) {
        if (!statement.missingOk()) {
            throw error;
        }
        ddl.notice(error.getMessage() + ", skipping");
        return null;
    }

    private @Nullable ObjectAddress type(DropStmt statement, ObjectWithArgs object) {
        var written = object.type();
        if (written == null) {
            throw new IllegalStateException("DROP TYPE without a type");
        }
        var oid = resolve(written);
        if (oid == null) {
            return absent(statement, ObjectErrors.noType(written.text()));
        }
        var user = ddl.view().userType(oid);
        if (statement.removeType() == ObjectType.DOMAIN
                && (user == null || user.kind() != TypeKind.DOMAIN)) {
            throw ObjectErrors.wrongKind(written.text(), "a domain");
        }
        if (CatalogKeys.isBuiltIn(oid)) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop type %s because it is required by the database system"
                            .formatted(new StoredSqlWriter(ddl).typeName(oid)));
        }
        checkOwner(oid);
        return new ObjectAddress(BuiltInObjects.CLASS_TYPE, oid, 0);
    }

    private void checkOwner(int type) {
        var user = ddl.view().userType(type);
        var known = ddl.view().type(type);
        var relation = known == null ? null : ddl.view().relation(known.relation());
        var permissions = ddl.permissions();
        if (user != null && !permissions.ownsSchema(user.namespace())) {
            permissions.checkOwner(user);
        } else if (relation != null && !permissions.ownsSchema(relation.namespace())) {
            permissions.checkTypeOwner(type, relation.owner());
        }
    }

    private @Nullable Integer resolve(TypeName written) {
        try {
            return TypeResolver.resolve(written, ddl.view()).type();
        } catch (SqlException e) {
            if (e.state() == SqlState.UNDEFINED_OBJECT
                    || e.state() == SqlState.INVALID_SCHEMA_NAME) {
                return null;
            }
            throw e;
        }
    }

    private @Nullable ObjectAddress schema(DropStmt statement, String name) {
        var namespace = ddl.view().namespace(name);
        if (namespace == null) {
            return absent(statement, ObjectErrors.noSchema(name));
        }
        if (ddl.session(namespace.oid()) == 0) {
            ddl.permissions().checkOwner(namespace);
        }
        if (BuiltInObjects.isFixed(namespace.oid())) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop schema "
                            + name
                            + " because it is required by the database system");
        }
        return new ObjectAddress(BuiltInObjects.CLASS_NAMESPACE, namespace.oid(), 0);
    }

    /// Reports a missing object, also of a kind that cannot exist here.
    private @Nullable ObjectAddress missing(DropStmt statement, ObjectWithArgs object) {
        var type = statement.removeType();
        var kind = type.keywords().toLowerCase(Locale.ROOT);
        var names = object.names();
        var name = String.join(".", names);
        var state = SqlState.UNDEFINED_OBJECT;
        var text = kind + " \"" + name + "\" does not exist";
        switch (type) {
            case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> {
                state = SqlState.UNDEFINED_FUNCTION;
                text = kind + " " + name + "(" + arguments(object) + ") does not exist";
                if (object.args() == null) {
                    text = "could not find a " + kind + " named \"" + name + "\"";
                    if (statement.missingOk()) {
                        text = kind + " " + name + "() does not exist";
                    }
                }
            }
            case TRIGGER, RULE, POLICY -> {
                var table = String.join(".", names.subList(0, names.size() - 1));
                text =
                        "%s \"%s\" for %s \"%s\" does not exist"
                                .formatted(
                                        kind,
                                        names.getLast(),
                                        type == ObjectType.RULE || statement.missingOk()
                                                ? "relation"
                                                : "table",
                                        table);
                if (ddl.find(QualifiedName.ofParent(names, ddl.view())) == null) {
                    return absent(statement, ObjectErrors.noRelation(table));
                }
            }
            default -> {}
        }
        return absent(statement, new SqlException(state, text));
    }

    private static String arguments(ObjectWithArgs object) {
        var types = new ArrayList<String>();
        var arguments = object.args();
        if (arguments != null) {
            for (var argument : arguments) {
                types.add(argument == null ? "NONE" : argument.names().getLast());
            }
        }
        return String.join(",", types);
    }
}
