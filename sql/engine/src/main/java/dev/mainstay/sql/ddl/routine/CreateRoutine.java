package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.AlterFunctionStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateFunctionStmt;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameter;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.catalog.RoutineBuilder;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.ddl.ScriptMembers;
import dev.mainstay.sql.ddl.StandardBody;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.routine.RoutineExecutor;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER of functions and procedures.
public final class CreateRoutine {

    private final DdlStatement ddl;
    private final Set<Reference> references = new LinkedHashSet<>();

    public CreateRoutine(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(CreateFunctionStmt statement) {
        var draft =
                draft(
                        statement.funcname(),
                        statement.isProcedure() ? RoutineKind.PROCEDURE : RoutineKind.FUNCTION,
                        statement.parameters());
        result(draft, statement.returnType());
        new RoutineOptions(ddl, draft).set(statement.options());
        RoutineSignatures.check(draft.build(), ddl.view());
        body(draft, statement);
        store(draft, statement.replace());
    }

    /// Begins a routine of any kind.
    RoutineBuilder draft(List<String> name, RoutineKind kind, List<FunctionParameter> parameters) {
        int namespace = ddl.creationNamespace(name);
        ddl.checkCreatable(namespace, name.getLast());
        return Routine.of(namespace, name.getLast(), kind, ddl.owner())
                .with()
                .parameters(parameters(parameters));
    }

    /// Stores the routine. It depends on the draft's references, and on the types that this class
    /// has resolved.
    public void store(RoutineBuilder draft, boolean mayReplace) {
        references.addAll(draft.references());
        draft.references(new ArrayList<>(references));
        var known = findExisting(draft);
        if (known != null) {
            replace(mayReplace, draft, known);
            return;
        }
        draft.oid(ddl.newOid());
        put(draft);
    }

    private void put(RoutineBuilder draft) {
        var routine = draft.build();
        // Stored before its body is checked, since it may call itself.
        ddl.put(routine);
        if (routine.language().equals("internal") || routine.isInC()) {
            return;
        }
        if (!routine.isStandard()) {
            ddl.calls.checkBody(routine.source(), ddl.view());
        }
        if (!"off".equals(ddl.context.env().setting("check_function_bodies"))) {
            RoutineExecutor.check(routine, viewOf(routine), ddl.context.env().formats());
        }
    }

    /// Returns the catalog under the search path that a routine sets.
    private CatalogView viewOf(Routine routine) {
        var path = routine.settings().get("search_path");
        if (path == null) {
            return ddl.view();
        }
        var env = ddl.context.env();
        var outer = String.valueOf(env.setting("search_path"));
        env.set("search_path", path, true);
        try {
            return CatalogHistory.withSearchPathOf(env.catalog(), ddl.view());
        } finally {
            env.set("search_path", outer, true);
        }
    }

    private List<Parameter> parameters(List<FunctionParameter> written) {
        var parameters = new ArrayList<Parameter>();
        boolean hasDefault = false;
        for (var parameter : written) {
            ParameterMode mode =
                    switch (parameter.mode()) {
                        case DEFAULT, IN -> ParameterMode.IN;
                        case OUT -> ParameterMode.OUT;
                        case INOUT -> ParameterMode.INOUT;
                        case VARIADIC -> ParameterMode.VARIADIC;
                        case TABLE -> ParameterMode.TABLE;
                    };
            var name = parameter.name() == null ? "" : parameter.name();
            checkNew(parameters, name, mode);
            int type = type(parameter.argType());
            String text = null;
            var value = parameter.defexpr();
            if (value != null) {
                text = defaultOf(value, type);
                hasDefault = true;
            } else if (hasDefault && mode.isInput()) {
                throw SqlErrors.invalidFunction(
                        "input parameters after one with a default value must also have"
                                + " defaults");
            }
            parameters.add(new Parameter(name, mode, type, text));
        }
        return parameters;
    }

    /// Only a pure input and a pure output may have the same name.
    private static void checkNew(List<Parameter> before, String name, ParameterMode mode) {
        for (var other : before) {
            boolean clashes =
                    (mode.isInput() && other.mode().isInput())
                            || (mode.isOutput() && other.mode().isOutput());
            if (clashes && !name.isEmpty() && other.name().equals(name)) {
                throw SqlErrors.invalidFunction(
                        "parameter name \"" + name + "\" used more than once");
            }
        }
    }

    private String defaultOf(Expression value, int type) {
        var stored = new StoredSqlWriter(ddl).parameter(value, type);
        references.addAll(stored.references(0, 0));
        return stored.text();
    }

    /// Resolves a type name. Errors have no position.
    int type(TypeName written) {
        try {
            return used(written);
        } catch (SqlException e) {
            throw e.withoutPosition();
        }
    }

    private int used(TypeName written) {
        int type =
                written.pctType()
                        ? ofColumn(written)
                        : TypeResolver.resolve(written, ddl.view()).type();
        ddl.permissions().checkUsage(type);
        var known = ddl.view().type(type);
        if (known != null && CatalogKeys.isUserDefined(type)) {
            int named = known.isArray() ? known.element() : type;
            references.add(new Reference(0, BuiltInObjects.CLASS_TYPE, named, 0));
        }
        return type;
    }

    /// Resolves `table.column%TYPE`.
    private int ofColumn(TypeName written) {
        var names = written.names();
        var found = ddl.find(QualifiedName.ofParent(names, ddl.view()));
        if (found == null) {
            throw ObjectErrors.noRelation(names.get(names.size() - 2));
        }
        var column = found.relation().column(names.getLast());
        if (column == null) {
            throw ObjectErrors.noColumn(names.getLast(), found.name());
        }
        ddl.notice(
                "type reference %s%%TYPE converted to %s"
                        .formatted(
                                String.join(".", names),
                                new StoredSqlWriter(ddl).typeName(column.type())));
        return column.type();
    }

    private void result(RoutineBuilder draft, @Nullable TypeName written) {
        var outputs = draft.parameters().stream().filter(p -> p.mode().isOutput()).toList();
        int implied =
                outputs.isEmpty()
                        ? 0
                        : outputs.size() == 1 && draft.kind() == RoutineKind.FUNCTION
                                ? outputs.getFirst().type()
                                : Oids.RECORD;
        if (written == null) {
            if (implied == 0 && draft.kind() == RoutineKind.FUNCTION) {
                throw SqlErrors.invalidFunction("function result type must be specified");
            }
            draft.returnType(implied == 0 ? Oids.VOID : implied);
            return;
        }
        draft.returnType(type(written)).returnsSet(written.setof());
        if (implied != 0 && implied != draft.returnType()) {
            throw SqlErrors.invalidFunction(
                    "function result type must be %s because of OUT parameters"
                            .formatted(new StoredSqlWriter(ddl).typeName(implied)));
        }
    }

    private void body(RoutineBuilder draft, CreateFunctionStmt statement) {
        boolean hasSource =
                statement.options().stream().anyMatch(option -> option.defname().equals("as"));
        var standard = statement.sqlBody();
        if (standard != null && draft.language().isEmpty()) {
            draft.language("sql");
        }
        if (draft.language().isEmpty()) {
            throw SqlErrors.invalidFunction("no language specified");
        }
        switch (draft.language()) {
            case "sql", "plpgsql" -> {}
            case "c" -> {
                LibrarySymbols.bind(ddl, draft, statement.options());
                return;
            }
            case "internal" ->
                    throw SqlException.unsupported(
                            "a function in the language " + draft.language());
            default ->
                    throw SqlErrors.undefinedObject(
                            "language \"" + draft.language() + "\" does not exist");
        }
        if (statement.options().stream()
                .anyMatch(option ->
                        option.defname().equals("as")
                                && option.arg() instanceof DefElem.Names(var parts)
                                && parts.size() > 1)) {
            throw SqlErrors.invalidFunction(
                    "only one AS item needed for language \"" + draft.language() + "\"");
        }
        if (standard == null) {
            if (!hasSource) {
                throw SqlErrors.invalidFunction("no function body specified");
            }
            return;
        }
        if (hasSource) {
            throw SqlErrors.invalidFunction("duplicate function body specified");
        }
        if (!draft.language().equals("sql")) {
            throw SqlErrors.invalidFunction("inline SQL function body only valid for language SQL");
        }
        var body = new StandardBody(ddl, draft.build());
        draft.source(body.text(standard)).isStandard(true);
        references.addAll(body.references());
    }

    private @Nullable Routine findExisting(RoutineBuilder draft) {
        var wanted = draft.build().inputTypes();
        for (var known : ProcedureCatalog.named(ddl.view(), draft.name())) {
            if (known.namespace() == draft.namespace() && known.argumentTypes().equals(wanted)) {
                var routine = ddl.view().routine(known.oid());
                if (routine == null) {
                    throw duplicate(draft);
                }
                return routine;
            }
        }
        return null;
    }

    private static SqlException duplicate(RoutineBuilder draft) {
        return new SqlException(
                SqlState.DUPLICATE_FUNCTION,
                "function \"" + draft.name() + "\" already exists with same argument types");
    }

    private void replace(boolean mayReplace, RoutineBuilder draft, Routine known) {
        if (!mayReplace) {
            throw duplicate(draft);
        }
        ddl.permissions().checkOwner(known);
        new ScriptMembers(ddl).checkReplace(known);
        if (known.kind() != draft.kind()) {
            throw SqlErrors.wrongObjectType("cannot change routine kind")
                    .withDetail(
                            "\"%s\" is %s."
                                    .formatted(
                                            known.name(),
                                            switch (known.kind()) {
                                                case PROCEDURE -> "a procedure";
                                                case AGGREGATE -> "an aggregate function";
                                                case FUNCTION, WINDOW -> "a function";
                                            }));
        }
        var problem = incompatibility(known, draft);
        if (problem != null) {
            throw SqlErrors.invalidFunction(problem)
                    .withHint(
                            "Use DROP %s %s first."
                                    .formatted(
                                            known.kind(), new RoutineNames(ddl).signature(known)));
        }
        draft.oid(known.oid()).owner(known.owner());
        put(draft);
    }

    /// Returns the error message if the replacement changes something that callers rely on, else
    /// null.
    private static @Nullable String incompatibility(Routine known, RoutineBuilder draft) {
        if (known.returnType() != draft.returnType() || known.returnsSet() != draft.returnsSet()) {
            return "cannot change return type of existing function";
        }
        var old = known.parameters();
        if (known.returnType() == Oids.RECORD
                && !outputs(old).equals(outputs(draft.parameters()))) {
            return "cannot change return type of existing function";
        }
        var inputs = draft.parameters().stream().filter(Parameter::isInput).toList();
        int at = 0;
        for (var parameter : old) {
            if (!parameter.isInput()) {
                continue;
            }
            var next = inputs.get(at++);
            if (!parameter.name().isEmpty() && !parameter.name().equals(next.name())) {
                return "cannot change name of input parameter \"" + parameter.name() + "\"";
            }
            if (parameter.defaultText() != null && next.defaultText() == null) {
                return "cannot remove parameter defaults from existing function";
            }
        }
        return null;
    }

    private static List<String> outputs(List<Parameter> parameters) {
        return parameters.stream()
                .filter(parameter -> parameter.mode().isOutput())
                .map(parameter -> parameter.name() + " " + parameter.type())
                .toList();
    }

    public void run(AlterFunctionStmt statement) {
        var routine = new RoutineNames(ddl).get(statement.objtype(), statement.func());
        ddl.permissions().checkOwner(routine);
        if (routine.kind() == RoutineKind.AGGREGATE) {
            throw SqlErrors.wrongObjectType(
                    "\""
                            + String.join(".", statement.func().names())
                            + "\" is an aggregate function");
        }
        var draft = routine.with();
        new RoutineOptions(ddl, draft).set(statement.actions());
        ddl.put(draft.build());
    }
}
