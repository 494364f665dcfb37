package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.PolymorphicTypes;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the functions that the definition of an aggregate, an operator or a cast names. Their
/// arguments are passed as they are, without a conversion. PostgreSQL: `lookup_agg_function`.
public final class SupportFunctions {

    private final AnalysisState analysis;
    private final TypeCatalog types;

    /// @param result with polymorphic types resolved as far as the arguments allow
    public record Found(Procedure procedure, int result) {}

    public SupportFunctions(AnalyzerContext context) {
        analysis = new AnalysisState(context, false);
        types = analysis.types;
    }

    /// Returns the function with exactly these parameter types.
    ///
    /// @param parameters null if the name alone must identify the function
    public Procedure exact(List<String> name, @Nullable List<Integer> parameters) {
        var found =
                visible(name).stream()
                        .filter(known ->
                                parameters == null || known.argumentTypes().equals(parameters))
                        .toList();
        var text = String.join(".", name);
        if (found.size() > 1) {
            throw new SqlException(
                    SqlState.AMBIGUOUS_FUNCTION, "function name \"" + text + "\" is not unique");
        }
        if (found.isEmpty()) {
            throw parameters == null
                    ? SqlErrors.undefinedFunction(
                            "could not find a function named \"" + text + "\"")
                    : missing(name, parameters);
        }
        return found.getFirst();
    }

    /// Returns the function that accepts arguments of these types, which may be polymorphic.
    public Found accepting(List<String> name, List<Integer> arguments) {
        int count = arguments.size();
        var candidates = new ArrayList<OverloadCandidate>();
        for (var known : visible(name)) {
            if (known.argumentTypes().size() == count) {
                int[] declared =
                        known.argumentTypes().stream().mapToInt(Integer::intValue).toArray();
                // An argument of type anyarray says nothing about its elements.
                int[] given =
                        IntStream.range(0, count)
                                .map(i ->
                                        declared[i] == Oids.ANYARRAY
                                                        && arguments.get(i) == Oids.ANYARRAY
                                                ? Oids.UNKNOWN
                                                : arguments.get(i))
                                .toArray();
                if (analysis.coercions.canCoerce(given, declared, count, Context.IMPLICIT)) {
                    candidates.add(new OverloadCandidate(known.oid(), declared));
                }
            }
        }
        int[] actual = arguments.stream().mapToInt(Integer::intValue).toArray();
        var best =
                candidates.stream()
                        .filter(one -> candidates.size() == 1 || Arrays.equals(one.types(), actual))
                        .findFirst()
                        .orElse(null);
        if (best == null && !candidates.isEmpty()) {
            best = OverloadResolution.best(analysis, actual, count, candidates);
        }
        var procedure = best == null ? null : ProcedureCatalog.get(analysis.catalog, best.oid());
        if (best == null || procedure == null || procedure.kind() != RoutineKind.FUNCTION) {
            throw missing(name, arguments);
        }
        if (procedure.returnsSet()) {
            throw mismatch(name, arguments, "returns a set");
        }
        int[] bound = binding(arguments, best.types());
        var parameters =
                procedure.argumentTypes().stream()
                        .map(type -> resolved(type, bound, procedure))
                        .toList();
        for (int i = 0; i < count; i++) {
            if (bound[i] != Oids.UNKNOWN && !isBinaryCoercible(actual[i], parameters.get(i))) {
                throw mismatch(name, parameters, "requires run-time type coercion");
            }
        }
        return new Found(procedure, resolved(procedure.returnType(), bound, procedure));
    }

    /// Hides the arguments that are their parameter's polymorphic type, because they bind nothing.
    private static int[] binding(List<Integer> arguments, int[] declared) {
        return IntStream.range(0, declared.length)
                .map(i ->
                        arguments.get(i) == declared[i] && Oids.isPolymorphic(declared[i])
                                ? Oids.UNKNOWN
                                : arguments.get(i))
                .toArray();
    }

    /// Resolves a polymorphic type of the function if an argument binds its family.
    private int resolved(int type, int[] actual, Procedure procedure) {
        var declared = procedure.argumentTypes();
        var binding =
                IntStream.range(0, actual.length)
                        .filter(i ->
                                actual[i] != Oids.UNKNOWN
                                        && PolymorphicTypes.areRelated(declared.get(i), type))
                        .toArray();
        return Polymorphism.resolve(
                analysis,
                Arrays.stream(binding).map(i -> actual[i]).toArray(),
                Arrays.stream(binding).map(declared::get).toArray(),
                binding.length,
                type);
    }

    /// Returns whether a value of one type is a value of the other as it is.
    public boolean isBinaryCoercible(int source, int target) {
        if (source == target
                || target == Oids.ANY
                || target == Oids.ANYELEMENT
                || target == Oids.ANYCOMPATIBLE) {
            return true;
        }
        int base = types.base(source);
        var cast = CastCatalog.of(analysis.catalog, base, target);
        return base == target
                || (Oids.isPolymorphic(target)
                        && analysis.coercions.canCoerce(base, target, Context.IMPLICIT))
                || (target == Oids.RECORD && types.isComposite(base))
                || (cast != null
                        && cast.method() == CastMethod.BINARY
                        && cast.context() == CastContext.IMPLICIT);
    }

    /// Returns the functions that the name may mean, without those that an earlier schema hides.
    private List<Procedure> visible(List<String> name) {
        var catalog = analysis.catalog;
        var schema = QualifiedName.of(name, catalog).schema();
        analysis.reportSchema(schema);
        var path =
                schema == null
                        ? OperatorCatalog.searchPath(catalog, analysis.searchPath)
                        : List.of(QualifiedName.namespace(schema, catalog, 0));
        return ProcedureCatalog.visible(catalog, name.getLast(), path);
    }

    private SqlException missing(List<String> name, List<Integer> arguments) {
        return SqlErrors.undefinedFunction(signature(name, arguments) + " does not exist");
    }

    private SqlException mismatch(List<String> name, List<Integer> arguments, String problem) {
        return SqlErrors.typeMismatch(signature(name, arguments) + " " + problem);
    }

    private String signature(List<String> name, List<Integer> arguments) {
        return arguments.stream()
                .map(types::name)
                .collect(Collectors.joining(", ", "function " + String.join(".", name) + "(", ")"));
    }
}
