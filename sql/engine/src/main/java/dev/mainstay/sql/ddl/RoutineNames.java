package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Finds the routine that a statement names, with or without its argument types.
public final class RoutineNames {

    private final DdlStatement ddl;

    public RoutineNames(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns the routine. Throws 42883 if there is none, and 42809 if it is of the wrong kind.
    public Routine get(ObjectType type, ObjectWithArgs object) {
        var arguments = object.args();
        var types = arguments == null ? null : types(arguments);
        var found = find(object.names(), types);
        if (found.isEmpty() && types != null && type != ObjectType.FUNCTION) {
            // The SQL standard names a procedure by the types of all its parameters.
            found =
                    find(object.names(), null).stream()
                            .filter(known ->
                                    known.kind() == RoutineKind.PROCEDURE
                                            && known.parameters().stream()
                                                    .map(Routine.Parameter::type)
                                                    .toList()
                                                    .equals(types))
                            .limit(1)
                            .toList();
        }
        if (found.isEmpty()) {
            throw missing(type, object, types);
        }
        if (found.size() > 1) {
            throw ambiguous(type, object);
        }
        var routine = found.getFirst();
        boolean isWrong =
                (type == ObjectType.FUNCTION && routine.kind() == RoutineKind.PROCEDURE)
                        || (type == ObjectType.PROCEDURE && routine.kind() != RoutineKind.PROCEDURE)
                        || (type == ObjectType.AGGREGATE
                                && routine.kind() != RoutineKind.AGGREGATE);
        if (isWrong) {
            throw SqlErrors.wrongObjectType(
                    "%s%s is not %s %s"
                            .formatted(
                                    type == ObjectType.AGGREGATE ? "function " : "",
                                    routine.name() + signature(routine.inputTypes()),
                                    type == ObjectType.AGGREGATE ? "an" : "a",
                                    kind(type)));
        }
        return routine;
    }

    private static SqlException ambiguous(ObjectType type, ObjectWithArgs object) {
        return new SqlException(
                        SqlState.AMBIGUOUS_FUNCTION,
                        "%s name \"%s\" is not unique"
                                .formatted(kind(type), String.join(".", object.names())))
                .withHint(
                        "Specify the argument list to select the %s unambiguously."
                                .formatted(kind(type)));
    }

    /// Returns the oid of the built-in routine that a name means, or 0. A user's routine goes
    /// first.
    public int findBuiltIn(ObjectType type, ObjectWithArgs object) {
        var arguments = object.args();
        var types = arguments == null ? null : types(arguments);
        if (!find(object.names(), types).isEmpty()) {
            return 0;
        }
        var path = ddl.routinePath(QualifiedName.of(object.names(), ddl.view()).schema());
        var found =
                ProcedureCatalog.visible(ddl.view(), object.names().getLast(), path).stream()
                        .filter(known -> covers(type, known.kind()))
                        .filter(known -> types == null || types.equals(known.argumentTypes()))
                        .toList();
        if (found.size() > 1) {
            throw ambiguous(ObjectType.FUNCTION, object);
        }
        return found.isEmpty() ? 0 : found.getFirst().oid();
    }

    /// Returns whether GRANT ON this type of object applies to a kind of routine.
    public static boolean covers(ObjectType type, RoutineKind kind) {
        return type == ObjectType.ROUTINE
                || type
                        == (kind == RoutineKind.PROCEDURE
                                ? ObjectType.PROCEDURE
                                : ObjectType.FUNCTION);
    }

    private static String kind(ObjectType type) {
        return type.keywords().toLowerCase(Locale.ROOT);
    }

    public List<Integer> types(List<@Nullable TypeName> written) {
        var types = new ArrayList<Integer>();
        for (var type : written) {
            types.add(type == null ? 0 : TypeResolver.resolve(type, ddl.view()).type());
        }
        return types;
    }

    /// Returns the matching routines on the search path. Among those with the same argument types,
    /// the first schema wins.
    private List<Routine> find(List<String> names, @Nullable List<Integer> types) {
        var schema = QualifiedName.of(names, ddl.view()).schema();
        var found = new LinkedHashMap<List<Integer>, Routine>();
        for (int namespace : ddl.routinePath(schema)) {
            for (var routine : ddl.view().routines(names.getLast())) {
                if (routine.namespace() == namespace
                        && (types == null || types.equals(routine.inputTypes()))) {
                    found.putIfAbsent(routine.inputTypes(), routine);
                }
            }
        }
        return List.copyOf(found.values());
    }

    private SqlException missing(
            ObjectType type, ObjectWithArgs object, @Nullable List<Integer> types) {
        var name = String.join(".", object.names());
        if (ProcedureCatalog.named(ddl.view(), object.names().getLast()).stream()
                .anyMatch(known ->
                        ddl.view().routine(known.oid()) == null
                                && !known.isNewer()
                                && (types == null || types.equals(known.argumentTypes())))) {
            return SqlErrors.denied("must be owner of function " + object.names().getLast());
        }
        return SqlErrors.undefinedFunction(
                types == null
                        ? "could not find a " + kind(type) + " named \"" + name + "\""
                        : "%s %s%s does not exist"
                                .formatted(
                                        type == ObjectType.ROUTINE ? "function" : kind(type),
                                        name,
                                        type == ObjectType.AGGREGATE && types.isEmpty()
                                                ? "(*)"
                                                : signature(types)));
    }

    private String signature(List<Integer> types) {
        var text = new StringJoiner(", ", "(", ")");
        for (int type : types) {
            var known = ddl.view().type(type);
            text.add(known == null ? "???" : TypeNames.format(known));
        }
        return text.toString();
    }

    public String signature(Routine routine) {
        return routine.name() + signature(routine.inputTypes()).replace(", ", ",");
    }
}
