package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.SupportFunctions;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.ObjectStmt.AlterOperatorStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateOperatorStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserOperator.Hints;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInOperators.Operator;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER OPERATOR. PostgreSQL: `DefineOperator` and `OperatorCreate`.
public final class OperatorDdl {

    private static final String OPTIONS =
            "leftarg rightarg function procedure=function commutator negator restrict join hashes"
                    + " merges sort1 sort2=sort1 ltcmp=sort1 gtcmp=sort1";

    private static final List<Integer> OF_RESTRICT =
            List.of(Oids.INTERNAL, Oids.OID, Oids.INTERNAL, Oids.INT4);
    private static final List<Integer> OF_JOIN =
            List.of(Oids.INTERNAL, Oids.OID, Oids.INTERNAL, Oids.INT2, Oids.INTERNAL);

    /// The options that only a binary or only a boolean operator may have, with their words in
    /// errors.
    private record Limit(String option, boolean needsTwo, boolean needsBoolean, String words) {}

    private static final List<Limit> LIMITS =
            List.of(
                    new Limit("commutator", true, false, "have commutators"),
                    new Limit("negator", false, true, "have negators"),
                    new Limit("restrict", false, true, "have restriction selectivity"),
                    new Limit("join", true, true, "have join selectivity"),
                    new Limit("merges", true, true, "merge join"),
                    new Limit("hashes", true, true, "hash"));

    private final DdlStatement ddl;

    public OperatorDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreateOperatorStmt statement) {
        int namespace = ddl.creationNamespace(statement.defnames());
        var name = statement.defnames().getLast();
        ddl.checkCreatable(namespace, name);
        var options = new DefinitionOptions(ddl, "operator", statement.definition(), OPTIONS);
        if (!options.has("function")) {
            throw SqlErrors.invalidFunction("operator function must be specified");
        }
        int left = argument(options, "leftarg");
        int right = argument(options, "rightarg");
        if (right == 0) {
            throw left == 0
                    ? SqlErrors.invalidFunction("operator argument types must be specified")
                    : SqlErrors.invalidFunction("operator right argument type must be specified")
                            .withDetail("Postfix operators are not supported.");
        }
        var function =
                new SupportFunctions(ddl.analyzer())
                        .exact(
                                options.name("function"),
                                left == 0 ? List.of(right) : List.of(left, right));
        ddl.permissions().checkExecute(function.oid());
        ddl.permissions().checkUsage(function.returnType());
        if (function.returnsSet() || function.kind() != RoutineKind.FUNCTION) {
            throw SqlException.unsupported(
                    "an operator whose function does not return one value for each row");
        }
        var hints =
                new Hints(
                        0,
                        0,
                        estimator(options, "restrict", 0),
                        estimator(options, "join", 0),
                        options.flag("hashes"),
                        options.flag("merges") || options.has("sort1"));
        checkLimits(options, left, function.returnType());
        var operator =
                new UserOperator(
                        oidFor(namespace, name, left, right),
                        namespace,
                        name,
                        ddl.owner(),
                        left,
                        right,
                        function.returnType(),
                        function.oid(),
                        hints);
        ddl.put(operator);
        int commutator = link(operator, options.name("commutator"), true);
        int negator = link(operator, options.name("negator"), false);
        ddl.put(operator.with(hints.withLinks(commutator, negator)));
    }

    private int argument(DefinitionOptions options, String option) {
        if (!options.has(option)) {
            return 0;
        }
        if (options.type(option).setof()) {
            throw SqlErrors.invalidFunction("SETOF type not allowed for operator argument");
        }
        int type = TypeResolver.resolve(options.type(option), ddl.view()).type();
        ddl.permissions().checkUsage(type);
        return type;
    }

    /// Returns the selectivity function that an option names, or `otherwise` without the option.
    private int estimator(DefinitionOptions options, String option, int otherwise) {
        if (!options.has(option)) {
            return otherwise;
        }
        return "none".equals(options.text(option))
                ? 0
                : new SupportFunctions(ddl.analyzer())
                        .exact(options.name(option), option.equals("join") ? OF_JOIN : OF_RESTRICT)
                        .oid();
    }

    private static void checkLimits(DefinitionOptions options, int left, int result) {
        for (var limit : LIMITS) {
            if (options.has(limit.option) && limit.needsTwo && left == 0) {
                throw SqlErrors.invalidFunction("only binary operators can " + limit.words);
            }
        }
        for (var limit : LIMITS) {
            if (options.has(limit.option) && limit.needsBoolean && result != Oids.BOOL) {
                throw SqlErrors.invalidFunction("only boolean operators can " + limit.words);
            }
        }
    }

    /// Returns the oid for a new operator: that of its shell, if it has one.
    private int oidFor(int namespace, String name, int left, int right) {
        var known = find(List.of(namespace), name, left, right);
        if (known == null) {
            return ddl.newOid();
        }
        if (known.function() != 0) {
            throw new SqlException(
                    SqlState.DUPLICATE_FUNCTION, "operator " + name + " already exists");
        }
        return owned(known).oid();
    }

    /// Returns the commutator or negator with this name, and makes a shell if there is none yet.
    /// The other operator gets the same link back, unless it has one.
    private int link(UserOperator operator, List<String> name, boolean isCommutator) {
        if (name.isEmpty()) {
            return 0;
        }
        int left = isCommutator ? operator.right() : operator.left();
        int right = isCommutator ? operator.left() : operator.right();
        var known = find(path(name), name.getLast(), left, right);
        if (known != null && known.oid() == operator.oid() && !isCommutator) {
            throw SqlErrors.invalidFunction("operator cannot be its own negator or sort operator");
        }
        var other =
                known == null
                        ? shell(name, left, right)
                        : UserOperator.find(ddl.view(), known.oid());
        if (other != null) {
            var hints = other.hints();
            int back = isCommutator ? hints.commutator() : hints.negator();
            if (OperatorCatalog.of(ddl.view(), back) == null) {
                ddl.put(
                        other.with(
                                isCommutator
                                        ? hints.withLinks(operator.oid(), hints.negator())
                                        : hints.withLinks(hints.commutator(), operator.oid())));
            }
        }
        return other == null ? Objects.requireNonNull(known).oid() : other.oid();
    }

    private UserOperator shell(List<String> name, int left, int right) {
        int namespace = ddl.creationNamespace(name);
        ddl.checkCreatable(namespace, name.getLast());
        return new UserOperator(
                ddl.newOid(),
                namespace,
                name.getLast(),
                ddl.owner(),
                left,
                right,
                0,
                0,
                Hints.NONE);
    }

    public void alter(AlterOperatorStmt statement) {
        for (var option : statement.options()) {
            if (!Set.of("restrict", "join").contains(option.defname())) {
                boolean isKnown = List.of(OPTIONS.split("[ =]", -1)).contains(option.defname());
                throw SqlErrors.syntax(
                        "operator attribute \"%s\" %s"
                                .formatted(
                                        option.defname(),
                                        isKnown ? "cannot be changed" : "not recognized"));
            }
        }
        var operator = owned(statement.opername());
        var options = new DefinitionOptions(ddl, "operator", statement.options(), OPTIONS);
        var hints =
                operator.hints()
                        .withEstimators(
                                estimator(options, "restrict", operator.hints().restrict()),
                                estimator(options, "join", operator.hints().join()));
        if (hints.restrict() != 0 || hints.join() != 0) {
            checkLimits(options, operator.left(), operator.result());
        }
        ddl.put(operator.with(hints));
    }

    public void changeOwner(ObjectWithArgs object, int owner) {
        var operator = owned(object);
        ddl.permissions().checkNewOwner(owner, operator.namespace());
        ddl.put(operator.with(operator.namespace(), owner));
    }

    public void move(ObjectWithArgs object, IntSupplier target) {
        var operator = owned(object);
        int namespace = target.getAsInt();
        ddl.permissions().checkCreate(namespace);
        if (operator.namespace() == namespace) {
            return;
        }
        if (find(List.of(namespace), operator.name(), operator.left(), operator.right()) != null) {
            // PostgreSQL leaves this check to the index of its catalog.
            throw new SqlException(
                            SqlState.UNIQUE_VIOLATION,
                            "duplicate key value violates unique constraint"
                                    + " \"pg_operator_oprname_l_r_n_index\"")
                    .withDetail(
                            "Key (oprname, oprleft, oprright, oprnamespace)=(%s, %d, %d, %d) already exists."
                                    .formatted(
                                            operator.name(),
                                            operator.left(),
                                            operator.right(),
                                            namespace));
        }
        var texts = StoredSqlRewrite.ofUsers(ddl, operator.oid());
        ddl.put(operator.with(namespace, operator.owner()));
        texts.finish();
    }

    public ObjectAddress droppable(ObjectWithArgs object) {
        var found = get(object);
        var address = new ObjectAddress(BuiltInObjects.CLASS_OPERATOR, found.oid(), 0);
        if (found.isCore()) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop %s because it is required by the database system"
                            .formatted(new ObjectDescriptions(ddl.view()).of(address)));
        }
        if (BuiltInOperators.of(found.oid()) == null
                && !ddl.permissions().ownsSchema(found.namespace())) {
            owned(found);
        }
        return address;
    }

    public UserOperator owned(ObjectWithArgs object) {
        return owned(get(object));
    }

    private UserOperator owned(Operator found) {
        var operator = UserOperator.find(ddl.view(), found.oid());
        if (operator == null || !ddl.permissions().hasPrivilegesOf(operator.owner())) {
            throw SqlErrors.denied("must be owner of operator " + found.name());
        }
        return operator;
    }

    private Operator get(ObjectWithArgs object) {
        var types = new RoutineNames(ddl).types(Objects.requireNonNull(object.args()));
        if (types.getLast() == 0) {
            throw SqlErrors.syntax("postfix operators are not supported");
        }
        return get(object.names(), types.getFirst(), types.getLast());
    }

    Operator get(List<String> name, int left, int right) {
        var found = find(path(name), name.getLast(), left, right);
        if (found == null) {
            var types = new StoredSqlWriter(ddl);
            throw SqlErrors.undefinedFunction(
                    "operator does not exist: %s%s %s"
                            .formatted(
                                    left == 0 ? "" : types.typeName(left) + " ",
                                    String.join(".", name),
                                    types.typeName(right)));
        }
        return found;
    }

    private List<Integer> path(List<String> name) {
        return ddl.routinePath(QualifiedName.of(name, ddl.view()).schema());
    }

    private @Nullable Operator find(List<Integer> path, String name, int left, int right) {
        return OperatorCatalog.exact(OperatorCatalog.visible(ddl.view(), name, path), left, right);
    }
}
