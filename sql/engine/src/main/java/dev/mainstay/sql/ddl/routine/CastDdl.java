package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.analyze.SupportFunctions;
import dev.mainstay.sql.ast.ObjectStmt.CreateCastStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.system.TypeStorage;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/// CREATE CAST. A cast has no owner: it belongs to the owners of its two types. PostgreSQL:
/// `CreateCast`.
public final class CastDdl {

    private static final Set<Integer> STRINGS =
            Set.of(Oids.TEXT, Oids.VARCHAR, Oids.BPCHAR, Oids.CITEXT);

    /// The types whose values are held as the `bigint` that PostgreSQL stores for them.
    private static final Set<Integer> BIGINTS =
            Set.of(Oids.TIME, Oids.TIMESTAMP, Oids.TIMESTAMPTZ, Oids.MONEY);

    private final DdlStatement ddl;

    public CastDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreateCastStmt statement) {
        var source = type(statement.types(), 0);
        var target = type(statement.types(), 1);
        checkType(source, "source");
        checkType(target, "target");
        checkOwner(source, target);
        var named = statement.func();
        var function = named == null ? null : function(named, source, target);
        if (statement.method() == CastMethod.BINARY) {
            checkSameValues(source, target);
        }
        if (source.oid() == target.oid()) {
            throw function != null && function.argumentTypes().size() > 1
                    ? SqlException.unsupported("a user-defined length cast")
                    : SqlErrors.invalidObject("source data type and target data type are the same");
        }
        if (CastCatalog.withoutNewer(ddl.view(), source.oid(), target.oid()) != null) {
            throw SqlErrors.duplicateObject(describe(source, target) + " already exists");
        }
        var cast =
                new UserCast(
                        ddl.newOid(),
                        source.oid(),
                        target.oid(),
                        function == null ? 0 : function.oid(),
                        statement.context(),
                        statement.method());
        ddl.locks.lockNew(cast);
        ddl.put(cast);
    }

    private PgType type(ObjectWithArgs types, int index) {
        int oid = new RoutineNames(ddl).types(Objects.requireNonNull(types.args())).get(index);
        return Objects.requireNonNull(ddl.view().type(oid));
    }

    private void checkType(PgType type, String side) {
        if (type.kind() == TypeKind.PSEUDO) {
            throw SqlErrors.wrongObjectType(
                    side + " data type " + TypeNames.format(type) + " is a pseudo-type");
        }
        ddl.permissions().checkUsage(type.oid());
        if (type.kind() == TypeKind.DOMAIN) {
            ddl.warn(
                    SqlState.WRONG_OBJECT_TYPE,
                    "cast will be ignored because the " + side + " data type is a domain");
        }
    }

    private Procedure function(ObjectWithArgs named, PgType source, PgType target) {
        var functions = new SupportFunctions(ddl.analyzer());
        var function =
                functions.exact(
                        named.names(),
                        named.args() == null ? null : new RoutineNames(ddl).types(named.args()));
        var parameters = function.argumentTypes();
        if (parameters.isEmpty() || parameters.size() > 3) {
            throw SqlErrors.invalidObject("cast function must take one to three arguments");
        }
        if (!functions.isBinaryCoercible(source.oid(), parameters.getFirst())) {
            throw SqlErrors.invalidObject(
                    "argument of cast function must match or be binary-coercible from source data"
                            + " type");
        }
        if (parameters.size() > 1 && parameters.get(1) != Oids.INT4) {
            throw SqlErrors.invalidObject("second argument of cast function must be type integer");
        }
        if (parameters.size() > 2 && parameters.get(2) != Oids.BOOL) {
            throw SqlErrors.invalidObject("third argument of cast function must be type boolean");
        }
        if (!functions.isBinaryCoercible(function.returnType(), target.oid())) {
            throw SqlErrors.invalidObject(
                    "return data type of cast function must match or be binary-coercible to target"
                            + " data type");
        }
        if (function.kind() != RoutineKind.FUNCTION) {
            throw SqlErrors.invalidObject("cast function must be a normal function");
        }
        if (function.returnsSet()) {
            throw SqlErrors.invalidObject("cast function must not return a set");
        }
        return function;
    }

    private void checkSameValues(PgType source, PgType target) {
        if (!ddl.permissions().isSuperuser()) {
            throw SqlErrors.denied("must be superuser to create a cast WITHOUT FUNCTION");
        }
        var from = TypeStorage.of(source.oid(), ddl.view());
        var to = TypeStorage.of(target.oid(), ddl.view());
        if (from.length() != to.length()
                || from.isByValue() != to.isByValue()
                || from.align() != to.align()) {
            throw SqlErrors.invalidObject(
                    "source and target data types are not physically compatible");
        }
        for (var type : List.of(source, target)) {
            if (type.kind() == TypeKind.DOMAIN) {
                throw SqlErrors.invalidObject(
                        "domain data types must not be marked binary-compatible");
            }
            if (type.isArray()
                    || type.kind() == TypeKind.COMPOSITE
                    || type.kind() == TypeKind.ENUM) {
                throw SqlErrors.invalidObject(
                        (type.isArray() ? "array" : type.kind().name().toLowerCase(Locale.ROOT))
                                + " data types are not binary-compatible");
            }
        }
        boolean isSame =
                source.oid() == target.oid()
                        || (STRINGS.contains(source.oid()) && STRINGS.contains(target.oid()))
                        || (BIGINTS.contains(source.oid()) && target.oid() == Oids.INT8);
        if (!isSame) {
            throw SqlException.unsupported("a " + describe(source, target) + " WITHOUT FUNCTION");
        }
    }

    public UserCast owned(ObjectWithArgs types) {
        var source = type(types, 0);
        var target = type(types, 1);
        if (CastCatalog.withoutNewer(ddl.view(), source.oid(), target.oid()) == null) {
            throw SqlErrors.undefinedObject(describe(source, target) + " does not exist");
        }
        checkOwner(source, target);
        var cast = UserCast.find(ddl.view(), source.oid(), target.oid());
        if (cast == null) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop cast from %s to %s because it is required by the database system"
                            .formatted(TypeNames.format(source), TypeNames.format(target)));
        }
        return cast;
    }

    private void checkOwner(PgType source, PgType target) {
        if (!ddl.permissions().hasPrivilegesOf(owner(source))
                && !ddl.permissions().hasPrivilegesOf(owner(target))) {
            throw SqlErrors.denied(
                    "must be owner of type %s or type %s"
                            .formatted(TypeNames.format(source), TypeNames.format(target)));
        }
    }

    private int owner(PgType type) {
        var named = type.isArray() ? Objects.requireNonNull(ddl.view().type(type.element())) : type;
        var own = ddl.view().userType(named.oid());
        var relation = ddl.view().relation(named.relation());
        return own != null
                ? own.owner()
                : relation != null ? relation.owner() : BuiltInObjects.SUPERUSER;
    }

    private static String describe(PgType source, PgType target) {
        return "cast from type "
                + TypeNames.format(source)
                + " to type "
                + TypeNames.format(target);
    }
}
