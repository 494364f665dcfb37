package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.analyze.SupportFunctions;
import dev.mainstay.sql.ast.ObjectStmt.CreateAggregateStmt;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameter;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameterMode;
import dev.mainstay.sql.catalog.AggregateDefinition;
import dev.mainstay.sql.catalog.AggregateDefinition.Implementation;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.QueryReferences;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// CREATE AGGREGATE. An aggregate is stored as a routine, so ALTER, DROP and GRANT are those of
/// functions. PostgreSQL: `DefineAggregate` and `AggregateCreate`.
public final class CreateAggregate {

    private static final String OPTIONS =
            "basetype sfunc sfunc1=sfunc stype stype1=stype sspace initcond initcond1=initcond"
                + " finalfunc finalfunc_extra finalfunc_modify msfunc minvfunc mstype msspace"
                + " minitcond mfinalfunc mfinalfunc_extra mfinalfunc_modify combinefunc serialfunc"
                + " deserialfunc sortop parallel hypothetical";

    /// The prefixes of the options of the plain and of the moving implementation.
    private static final String PLAIN = "";

    private static final String MOVING = "m";

    private final DdlStatement ddl;
    private final CreateRoutine routines;
    private final SupportFunctions functions;
    private final DefinitionOptions options;
    private final CreateAggregateStmt statement;
    private final List<Relation.Reference> references = new ArrayList<>();
    private List<Integer> inputs = List.of();

    /// An implementation, with the type of its result.
    private record Checked(Implementation implementation, int result) {}

    public CreateAggregate(DdlStatement ddl, CreateAggregateStmt statement) {
        this.ddl = ddl;
        this.statement = statement;
        routines = new CreateRoutine(ddl);
        functions = new SupportFunctions(ddl.analyzer());
        options = new DefinitionOptions(ddl, "aggregate", statement.definition(), OPTIONS);
    }

    public void run() {
        checkRequiredOptions();
        var draft = routines.draft(statement.defnames(), RoutineKind.AGGREGATE, parameters());
        inputs = draft.build().inputTypes();
        draft.parallel(parallel());
        var plain = implementation(PLAIN);
        var moving = options.has("mstype") ? implementation(MOVING) : null;
        if (moving != null && moving.result != plain.result) {
            throw SqlErrors.invalidFunction(
                    "moving-aggregate implementation returns type %s, but plain implementation returns type %s"
                            .formatted(name(moving.result), name(plain.result)));
        }
        int state = plain.implementation.stateType();
        draft.aggregate(
                new AggregateDefinition(
                        plain.implementation,
                        moving == null ? null : moving.implementation,
                        returning(state, "combinefunc", "combine", List.of(state, state)),
                        returning(
                                Oids.BYTEA, "serialfunc", "serialization", List.of(Oids.INTERNAL)),
                        returning(
                                Oids.INTERNAL,
                                "deserialfunc",
                                "deserialization",
                                List.of(Oids.BYTEA, Oids.INTERNAL)),
                        sortOperator()));
        if (!RoutineSignatures.isDeducible(plain.result, inputs)) {
            throw SqlErrors.typeMismatch("cannot determine result data type");
        }
        if (plain.result == Oids.INTERNAL) {
            throw SqlErrors.invalidFunction("unsafe use of pseudo-type \"internal\"");
        }
        checkRunnable(plain.implementation);
        draft.returnType(plain.result)
                .language("internal")
                .source("aggregate_dummy")
                .volatility(Volatility.IMMUTABLE)
                .cost("1")
                .references(references);
        RoutineSignatures.check(draft.build(), ddl.view());
        routines.store(draft, statement.replace());
    }

    private void checkRequiredOptions() {
        for (var option : List.of("stype", "sfunc")) {
            if (!options.has(option)) {
                throw SqlErrors.invalidFunction("aggregate " + option + " must be specified");
            }
        }
        if (options.flag("hypothetical")) {
            throw SqlErrors.invalidFunction("only ordered-set aggregates can be hypothetical");
        }
        for (var option : List.of("msfunc", "minvfunc")) {
            if (options.has("mstype") && !options.has(option)) {
                throw SqlErrors.invalidFunction(
                        "aggregate " + option + " must be specified when mstype is specified");
            }
        }
        for (var option : List.of("msfunc", "minvfunc", "mfinalfunc", "msspace", "minitcond")) {
            if (options.has(option) && !options.has("mstype")) {
                throw SqlErrors.invalidFunction(
                        "aggregate " + option + " must not be specified without mstype");
            }
        }
        if (options.has("serialfunc") != options.has("deserialfunc")) {
            throw SqlErrors.invalidFunction(
                    "must specify both or neither of serialization and deserialization functions");
        }
    }

    private List<FunctionParameter> parameters() {
        var base = options.text("basetype");
        if (statement.args() != null) {
            if (base != null) {
                throw SqlErrors.invalidFunction(
                        "basetype is redundant with aggregate input type specification");
            }
            return statement.args();
        }
        if (base == null) {
            throw SqlErrors.invalidFunction("aggregate input type must be specified");
        }
        return base.equalsIgnoreCase("any")
                ? List.of()
                : List.of(
                        new FunctionParameter(
                                null, options.type("basetype"), FunctionParameterMode.IN, null));
    }

    private ParallelSafety parallel() {
        return switch (Objects.requireNonNullElse(options.text("parallel"), "unsafe")) {
            case "safe" -> ParallelSafety.SAFE;
            case "restricted" -> ParallelSafety.RESTRICTED;
            case "unsafe" -> ParallelSafety.UNSAFE;
            default ->
                    throw SqlErrors.syntax(
                            "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
        };
    }

    private Checked implementation(String prefix) {
        int state = stateType(prefix);
        var initial = options.text(prefix + "initcond");
        var type = Objects.requireNonNull(ddl.view().type(state));
        if (initial != null && type.kind() != TypeKind.PSEUDO) {
            var _ = type.codec().parse(initial, -1, ddl.context.env().formats());
        }
        var all = new ArrayList<>(inputs);
        all.addFirst(state);
        int transition = returning(state, prefix + "sfunc", "transition", all);
        if (isStrict(transition)
                && initial == null
                && (inputs.isEmpty() || !functions.isBinaryCoercible(inputs.getFirst(), state))) {
            throw SqlErrors.invalidFunction(
                    "must not omit initial value when transition function is strict and transition"
                            + " type is not compatible with input type");
        }
        int inverse = returning(state, prefix + "invfunc", "inverse transition", all);
        if (inverse != 0 && isStrict(inverse) != isStrict(transition)) {
            throw SqlErrors.invalidFunction(
                    "strictness of aggregate's forward and inverse transition functions must"
                            + " match");
        }
        boolean isExtra = options.flag(prefix + "finalfunc_extra");
        var last =
                options.has(prefix + "finalfunc")
                        ? find(prefix + "finalfunc", isExtra ? all : List.of(state))
                        : null;
        if (last != null && isExtra && last.procedure().isStrict()) {
            throw SqlErrors.invalidFunction(
                    "final function with extra arguments must not be declared STRICT");
        }
        return new Checked(
                new Implementation(
                        transition,
                        inverse,
                        last == null ? 0 : last.procedure().oid(),
                        isExtra,
                        finalModify(prefix + "finalfunc_modify"),
                        state,
                        options.integer(prefix + "sspace"),
                        initial),
                last == null ? state : last.result());
    }

    private int stateType(String prefix) {
        int state = routines.type(options.type(prefix + "stype"));
        boolean isPseudo = Objects.requireNonNull(ddl.view().type(state)).kind() == TypeKind.PSEUDO;
        if (isPseudo
                && !Oids.isPolymorphic(state)
                && !(state == Oids.INTERNAL && ddl.permissions().isSuperuser())) {
            throw SqlErrors.invalidFunction(
                    "aggregate transition data type cannot be " + name(state));
        }
        if (prefix.equals(PLAIN) && options.has("serialfunc") && state != Oids.INTERNAL) {
            throw SqlErrors.invalidFunction(
                    "serialization functions may be specified only when the aggregate transition"
                            + " data type is internal");
        }
        if (!RoutineSignatures.isDeducible(state, inputs)) {
            throw SqlErrors.invalidFunction("cannot determine transition data type");
        }
        return state;
    }

    private char finalModify(String option) {
        return switch (Objects.requireNonNullElse(options.text(option), "read_only")) {
            case "read_only" -> 'r';
            case "shareable" -> 's';
            case "read_write" -> 'w';
            default ->
                    throw SqlErrors.syntax(
                            "parameter \""
                                    + option
                                    + "\" must be READ_ONLY, SHAREABLE, or READ_WRITE");
        };
    }

    /// Returns the function that an option names, which must return `result`; 0 without the option.
    private int returning(int result, String option, String purpose, List<Integer> arguments) {
        if (!options.has(option)) {
            return 0;
        }
        var found = find(option, arguments);
        if (found.result() != result) {
            throw SqlErrors.typeMismatch(
                    "return type of %s function %s is not %s"
                            .formatted(purpose, options.text(option), name(result)));
        }
        return found.procedure().oid();
    }

    private SupportFunctions.Found find(String option, List<Integer> arguments) {
        var found = functions.accepting(options.name(option), arguments);
        ddl.permissions().checkExecute(found.procedure().oid());
        QueryReferences.procedure(found.procedure().oid()).forEach(this::dependOn);
        return found;
    }

    private int sortOperator() {
        if (!options.has("sortop")) {
            return 0;
        }
        if (inputs.size() != 1) {
            throw SqlErrors.invalidFunction(
                    "sort operator can only be specified for single-argument aggregates");
        }
        int oid =
                new OperatorDdl(ddl)
                        .get(options.name("sortop"), inputs.getFirst(), inputs.getFirst())
                        .oid();
        QueryReferences.operators(List.of(oid)).forEach(this::dependOn);
        return oid;
    }

    private void dependOn(ObjectAddress used) {
        references.add(new Relation.Reference(0, used.catalog(), used.object(), 0));
    }

    /// A state of type `internal` exists only inside a built-in aggregate.
    private void checkRunnable(Implementation plain) {
        if (plain.stateType() == Oids.INTERNAL
                && Builtins.aggregateOf(plain.transition(), plain.finalFunction()) == null) {
            throw SqlException.unsupported(
                    "an aggregate with a state of type internal, unless a built-in one has the same"
                            + " functions,");
        }
    }

    private boolean isStrict(int function) {
        return ProcedureCatalog.get(ddl.view(), function).isStrict();
    }

    private String name(int type) {
        return new StoredSqlWriter(ddl).typeName(type);
    }
}
