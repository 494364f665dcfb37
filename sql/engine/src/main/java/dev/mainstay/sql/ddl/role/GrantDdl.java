package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.RolePrivileges.Target;
import dev.mainstay.sql.access.SystemRelationGrants;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.ast.RoleStmt.AccessPriv;
import dev.mainstay.sql.ast.RoleStmt.AlterDefaultPrivilegesStmt;
import dev.mainstay.sql.ast.RoleStmt.GrantStmt;
import dev.mainstay.sql.ast.RoleStmt.GrantTargetType;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GrantList;
import dev.mainstay.sql.ddl.OwnerGrants;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.statemachine.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// GRANT, REVOKE and ALTER DEFAULT PRIVILEGES.
public final class GrantDdl {

    private final DdlStatement ddl;

    public GrantDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(GrantStmt statement) {
        var grantor = statement.grantor();
        if (grantor != null && ddl.role(grantor) != ddl.owner()) {
            throw SqlErrors.notSupported("grantor must be current user");
        }
        for (var target : targets(statement)) {
            var whole = new StringBuilder();
            for (var privilege : statement.privileges()) {
                if (privilege.cols().isEmpty()) {
                    whole.append(letters(privilege, target.kind(), statement.objtype()));
                } else {
                    columns(statement, target, privilege);
                }
            }
            if (statement.privileges().isEmpty()) {
                whole.append(Privileges.ofKeywordAll(target.kind(), statement.isGrant()));
            }
            var letters = whole.toString();
            if (target.kind() == AclKind.SEQUENCE && statement.isGrant()) {
                letters = onlySequencePrivileges(target, letters);
            }
            if (!letters.isEmpty()) {
                change(statement, target, letters);
            }
        }
    }

    /// Drops, with a warning, the privileges of tables that GRANT ON TABLE names for a sequence.
    private String onlySequencePrivileges(Target target, String letters) {
        var kept = letters.replaceAll("[^" + Privileges.all(AclKind.SEQUENCE) + "]", "");
        var sequence = ddl.view().relation(target.object());
        if (sequence != null && !kept.equals(letters)) {
            ddl.warn(
                    SqlState.INVALID_GRANT_OPERATION,
                    "sequence \"%s\" only supports USAGE, SELECT, and UPDATE privileges"
                            .formatted(sequence.name()));
        }
        return kept;
    }

    private List<Target> targets(GrantStmt statement) {
        var targets = new ArrayList<Target>();
        for (var object : statement.objects()) {
            if (statement.targtype() == GrantTargetType.ALL_IN_SCHEMA) {
                int namespace = ddl.namespace(object.names().getFirst());
                for (var routine : ddl.view().routines()) {
                    if (routine.namespace() == namespace
                            && RoutineNames.covers(statement.objtype(), routine.kind())) {
                        targets.add(RolePrivileges.routine(routine));
                    }
                }
                targets.addAll(builtInFunctions(statement.objtype(), namespace));
                for (var relation : ddl.view().relationsIn(namespace)) {
                    boolean isSequence = relation.kind() == RelationKind.SEQUENCE;
                    boolean isWanted =
                            switch (statement.objtype()) {
                                case TABLE ->
                                        !isSequence
                                                && relation.kind() != RelationKind.COMPOSITE_TYPE;
                                case SEQUENCE -> isSequence;
                                default -> false;
                            };
                    if (relation.namespace() == namespace && isWanted) {
                        targets.add(RolePrivileges.table(relation, 0));
                    }
                }
            } else {
                targets.add(target(statement.objtype(), object));
            }
        }
        return targets;
    }

    private List<Target> builtInFunctions(ObjectType type, int namespace) {
        return BuiltInProcedures.withExtensions().stream()
                .filter(one -> RoutineNames.covers(type, one.kind()))
                .filter(one ->
                        ExtensionMembers.namespace(one.oid(), one.namespace(), ddl.view())
                                == namespace)
                .map(one -> BuiltInFunctionGrants.target(one.oid(), ddl.view()))
                .toList();
    }

    private Target target(ObjectType type, ObjectWithArgs object) {
        var names = object.names();
        return switch (type) {
            case TABLE, SEQUENCE -> relation(type, names);
            case SCHEMA -> {
                var namespace = ddl.view().requireNamespace(names.getFirst());
                yield RolePrivileges.schema(namespace);
            }
            case DATABASE -> RolePrivileges.database(ddl.view().requireDatabase(names.getFirst()));
            case TYPE, DOMAIN -> type(type, names);
            case FUNCTION, PROCEDURE, ROUTINE -> routine(type, object);
            case LARGEOBJECT -> new LargeObjectDdl(ddl).target(object);
            default -> throw SqlException.unsupported("GRANT ON " + type.keywords());
        };
    }

    private Target routine(ObjectType type, ObjectWithArgs object) {
        var names = new RoutineNames(ddl);
        int builtIn = names.findBuiltIn(type, object);
        return builtIn == 0
                ? RolePrivileges.routine(names.get(type, object))
                : BuiltInFunctionGrants.target(builtIn, ddl.view());
    }

    private Target type(ObjectType written, List<String> names) {
        int oid =
                TypeResolver.resolve(
                                new TypeName(names, false, false, List.of(), List.of(), -1),
                                ddl.view())
                        .type();
        var type = Objects.requireNonNull(ddl.view().type(oid));
        if (type.isArray()) {
            throw new SqlException(
                            SqlState.INVALID_GRANT_OPERATION,
                            "cannot set privileges of array types")
                    .withHint("Set the privileges of the element type instead.");
        }
        if (written == ObjectType.DOMAIN && type.kind() != TypeKind.DOMAIN) {
            throw ObjectErrors.wrongKind(type.name(), "a domain");
        }
        var target = RolePrivileges.type(ddl.view(), oid);
        if (target == null) {
            throw SqlException.unsupported("GRANT ON a built-in type");
        }
        return target;
    }

    private Target relation(ObjectType type, List<String> names) {
        var schema = QualifiedName.ofRelation(names, ddl.view()).schema();
        var found = ddl.find(schema, names.getLast());
        if (found == null) {
            throw ObjectErrors.noRelation(String.join(".", names));
        }
        if (found.index() != null) {
            throw SqlErrors.wrongObjectType("\"" + found.name() + "\" is an index");
        }
        if (type == ObjectType.SEQUENCE && found.kind() != RelationKind.SEQUENCE) {
            throw ObjectErrors.wrongKind(found.name(), "a sequence");
        }
        return RolePrivileges.table(found.relation(), 0);
    }

    private static String letters(AccessPriv privilege, AclKind kind, ObjectType type) {
        var name = privilege.privName();
        if (name == null) {
            return Privileges.all(kind);
        }
        var named = AclPrivilege.named(name.toUpperCase(Locale.ROOT));
        if (named == null) {
            throw SqlErrors.syntax("unrecognized privilege type \"" + name + "\"");
        }
        // GRANT ON TABLE may name a sequence.
        boolean isFine =
                named.isIn(Privileges.grantable(kind))
                        || (type == ObjectType.TABLE
                                && named.isIn(Privileges.grantable(AclKind.RELATION)));
        if (!isFine) {
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "invalid privilege type "
                            + name.toUpperCase(Locale.ROOT)
                            + " for "
                            + type.keywords().toLowerCase(Locale.ROOT));
        }
        return String.valueOf(named.letter());
    }

    private void columns(GrantStmt statement, Target target, AccessPriv privilege) {
        var relation = ddl.view().relation(target.object());
        if (relation == null || target.catalog() != BuiltInObjects.CLASS_RELATION) {
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "column privileges are only valid for relations");
        }
        var letters = letters(privilege, AclKind.COLUMN, ObjectType.COLUMN);
        for (var name : privilege.cols()) {
            var shaped = relation.column(name) == null ? Shape18.of(relation) : relation;
            change(
                    statement,
                    RolePrivileges.table(shaped, shaped.requireColumn(name).number()),
                    letters);
        }
    }

    private void change(GrantStmt statement, Target target, String wanted) {
        var name = name(target);
        var privileges = ddl.permissions().privileges();
        var grantor = privileges.grantor(target, wanted);
        var letters = grantor.privileges();
        if (letters.isEmpty() && !privileges.hasAny(target)) {
            throw SqlErrors.denied("permission denied for " + name);
        }
        // With ALL, it is no cause for a warning that only some privileges can be granted.
        if (letters.isEmpty() || (letters.length() < wanted.length() && !isAll(statement))) {
            warn(statement.isGrant(), letters.isEmpty(), name);
        }
        if (letters.isEmpty()) {
            return;
        }
        store(statement, target, grantor);
        var table = target.kind() == AclKind.RELATION ? ddl.view().relation(target.object()) : null;
        if (table != null && !statement.isGrant()) {
            for (int number = Shape18.computedColumns(table).size(); number > 0; number--) {
                var column = RolePrivileges.table(table, number);
                if (!privileges.grants(column).isEmpty()) {
                    store(statement, column, grantor);
                }
            }
        }
    }

    private void store(GrantStmt statement, Target target, RolePrivileges.Grantor grantor) {
        var privileges = ddl.permissions().privileges();
        var ofTable = target.column() == 0 ? List.<Grant>of() : privileges.grants(target.whole());
        var before =
                new GrantList(privileges.grants(target), target.owner(), ofTable)
                        .withOrphansAdopted();
        var changed = changed(statement, before, grantor, target.kind(), true);
        var supported = changed.withoutUnsupported();
        if (!statement.isGrant() && !supported.equals(changed)) {
            if (statement.behavior() != DropBehavior.CASCADE) {
                throw SqlErrors.stillDependedOn("dependent privileges exist")
                        .withHint("Use CASCADE to revoke them too.");
            }
            changed = supported;
        }
        boolean revokesPublic =
                SystemRelationGrants.lacksPublic(changed.grants(), target, ddl.view());
        var known = ddl.view().grants(target.catalog(), target.object(), target.column());
        if (target.kind() == AclKind.LARGE_OBJECT) {
            new LargeObjectDdl(ddl).storeGrants(target.object(), changed.grants());
        } else if (!changed.grants().isEmpty() || target.column() == 0 || revokesPublic) {
            ddl.put(
                    new Grants(
                            target.catalog(),
                            target.object(),
                            target.column(),
                            changed.grants(),
                            revokesPublic));
        } else if (known != null) {
            ddl.drop(known);
        }
    }

    private static boolean isAll(GrantStmt statement) {
        return statement.privileges().isEmpty()
                || statement.privileges().getFirst().privName() == null;
    }

    private void warn(boolean isGrant, boolean isNothing, String name) {
        var object =
                name.startsWith("large object ") ? name : name.substring(name.lastIndexOf(' ') + 1);
        ddl.warn(
                isGrant
                        ? SqlState.WARNING_PRIVILEGE_NOT_GRANTED
                        : SqlState.WARNING_PRIVILEGE_NOT_REVOKED,
                "%s privileges %s for \"%s\""
                        .formatted(
                                isNothing ? "no" : "not all",
                                isGrant ? "were granted" : "could be revoked",
                                object));
    }

    private String name(Target target) {
        if (target.kind() == AclKind.LARGE_OBJECT) {
            return LargeObject.describe(target.object());
        }
        if (target.catalog() == BuiltInObjects.CLASS_RELATION) {
            var relation = ddl.view().relation(target.object());
            var kind =
                    relation != null && relation.kind() == RelationKind.VIEW ? "view " : "table ";
            return relation == null
                    ? "table"
                    : (relation.kind() == RelationKind.SEQUENCE ? "sequence " : kind)
                            + relation.name();
        }
        if (target.catalog() == BuiltInObjects.CLASS_NAMESPACE) {
            var schema = ddl.view().namespace(target.object());
            return schema == null ? "schema" : "schema " + schema.name();
        }
        if (target.catalog() == BuiltInObjects.CLASS_PROCEDURE) {
            var routine = ProcedureCatalog.of(ddl.view(), target.object());
            return routine == null ? "function" : "function " + routine.name();
        }
        if (target.catalog() == BuiltInObjects.CLASS_DATABASE) {
            var database = ddl.view().database(target.object());
            return database == null ? "database" : "database " + database.name();
        }
        var type = ddl.view().type(target.object());
        return type == null ? "type" : "type " + type.name();
    }

    /// @param isWhole false for the default privileges of a schema, which only add to an ACL
    private GrantList changed(
            GrantStmt statement,
            GrantList before,
            RolePrivileges.Grantor grantor,
            AclKind kind,
            boolean isWhole) {
        var list = before;
        boolean isTable = kind == AclKind.RELATION;
        var letters = Privileges.sorted(grantor.privileges());
        var options = statement.grantOption() ? letters : "";
        if (statement.isGrant() && AclPrivilege.HISTORY.isIn(letters)) {
            ddl.context.transaction().store().require(Feature.HISTORY_PRIVILEGE);
        }
        for (var grantee : statement.grantees()) {
            int role = grantee.roletype() == RoleSpec.Type.PUBLIC ? 0 : ddl.role(grantee);
            if (!statement.isGrant()) {
                var less =
                        new Grant(role, grantor.role(), options.isEmpty() ? letters : "", options);
                boolean keepsMark = isWhole || role != list.owner();
                list =
                        isTable
                                ? withoutOnTable(statement, list, less, keepsMark)
                                : list.without(less);
                continue;
            }
            // Under the rules of 17, a list of the seven older privileges leaves MAINTAIN out on
            // purpose.
            var mark = isTable && role != list.owner() && isExact() ? MaintainGrants.REVOKED : "";
            var stored = isAll(statement) ? MaintainGrants.ofAll(letters) : letters + mark;
            var grant = new Grant(role, grantor.role(), stored, options);
            if (role == 0 && statement.grantOption()) {
                throw new SqlException(
                        SqlState.INVALID_GRANT_OPERATION,
                        "grant options can only be granted to roles");
            }
            if (list.isCircular(grant)) {
                throw new SqlException(
                        SqlState.INVALID_GRANT_OPERATION,
                        "grant options cannot be granted back to your own grantor");
            }
            list = list.with(grant);
        }
        return isTable && isWhole ? list.withoutMaintainOfOwner() : list;
    }

    /// Returns whether MAINTAIN is a privilege like any other, as it is since PostgreSQL 17.
    private boolean isExact() {
        var rules = ddl.backend().ddlRules();
        return rules == DdlRules.AUTO ? ddl.view().hasShape18() : rules.isAtLeast(DdlRules.V17);
    }

    /// Revokes privileges on a table. In PostgreSQL 15 no REVOKE keeps an owner from maintaining
    /// its table, so ALL does that only under the rules of 17. These also end no implied MAINTAIN.
    private GrantList withoutOnTable(
            GrantStmt statement, GrantList before, Grant less, boolean keepsMark) {
        boolean isExact = isExact();
        if (keepsMark && isAll(statement) && less.isOwnOf(before.owner())) {
            ddl.backend().checkRestoredMeaning("REVOKE ALL from a table's owner", isExact);
        }
        var mark = new Grant(less.grantee(), less.grantor(), MaintainGrants.IMPLIED, "");
        var list = isExact ? before.without(mark) : before;
        if (isExact
                && keepsMark
                && less.isOwnOf(list.owner())
                && !MaintainGrants.isRevokedFrom(list.owner(), list.grants())) {
            list = list.with(new Grant(list.owner(), list.owner(), Privileges.MAINTAIN, ""));
        }
        list = list.without(less);
        return keepsMark
                        && AclPrivilege.MAINTAIN.isIn(less.privileges())
                        && (isExact || !isAll(statement))
                ? list.with(new Grant(less.grantee(), less.grantor(), MaintainGrants.REVOKED, ""))
                : list;
    }

    /// ALTER DEFAULT PRIVILEGES.
    public void run(AlterDefaultPrivilegesStmt statement) {
        var roles = new ArrayList<Integer>();
        var schemas = new ArrayList<Integer>();
        for (var option : statement.options()) {
            switch (option.arg()) {
                case DefElem.Roles(var specs) -> specs.forEach(spec -> roles.add(ddl.role(spec)));
                case DefElem.Names(var names) ->
                        names.forEach(name -> schemas.add(ddl.namespace(name)));
                case null, default -> {}
            }
        }
        roles.forEach(ddl.permissions()::checkMember);
        var type = statement.action().objtype();
        if (!schemas.isEmpty() && (type == ObjectType.SCHEMA || type == ObjectType.LARGEOBJECT)) {
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "cannot use IN SCHEMA clause when using GRANT/REVOKE ON "
                            + (type == ObjectType.SCHEMA ? "SCHEMAS" : "LARGE OBJECTS"));
        }
        if (roles.isEmpty()) {
            roles.add(ddl.owner());
        }
        if (schemas.isEmpty()) {
            schemas.add(0);
        }
        for (int role : roles) {
            for (int schema : schemas) {
                change(statement.action(), role, schema);
            }
        }
    }

    private void change(GrantStmt action, int role, int schema) {
        AclKind kind =
                switch (action.objtype()) {
                    case TABLE -> AclKind.RELATION;
                    case SEQUENCE -> AclKind.SEQUENCE;
                    case FUNCTION, ROUTINE -> AclKind.FUNCTION;
                    case TYPE -> AclKind.TYPE;
                    case LARGEOBJECT -> AclKind.LARGE_OBJECT;
                    default -> AclKind.SCHEMA;
                };

        var letters = new StringBuilder();
        for (var privilege : action.privileges()) {
            letters.append(letters(privilege, kind, action.objtype()));
        }
        if (action.privileges().isEmpty()) {
            letters.append(Privileges.ofKeywordAll(kind, action.isGrant()));
        }
        var known = new OwnerGrants(ddl).defaults(role, schema, kind);
        var standard = schema == 0 ? Privileges.defaults(kind, role) : List.<Grant>of();
        var before = new GrantList(known == null ? standard : known.list(), role);
        var list =
                changed(
                                action,
                                before,
                                new RolePrivileges.Grantor(role, letters.toString()),
                                kind,
                                schema == 0)
                        .grants();
        if (!list.equals(standard)) {
            ddl.put(new DefaultGrants(role, schema, kind, list));
        } else if (known != null) {
            ddl.drop(known);
        }
    }
}
