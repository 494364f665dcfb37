package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.analyze.CoercionPath.Method;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.function.Bindings;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves the name and the arguments of a call to a function. PostgreSQL: `func_get_detail`.
final class FunctionLookup {

    /// The result of a lookup.
    sealed interface Found {

        record Function(Procedure procedure, OverloadCandidate candidate) implements Found {}

        /// `type(value)`: a cast written as a call.
        record Conversion(int type) implements Found {}

        record Ambiguous() implements Found {}

        record Missing() implements Found {}
    }

    private static final Found AMBIGUOUS = new Found.Ambiguous();
    private static final Found MISSING = new Found.Missing();

    private final AnalysisState analysis;

    FunctionLookup(AnalysisState analysis) {
        this.analysis = analysis;
    }

    /// Finds the function. The built-in functions that PostgreSQL 15 lacks count only if no other
    /// function fits, so that they never take a call away from a user's function.
    ///
    /// @param names the names of the trailing named arguments
    Found find(FuncCall call, List<Expr> arguments, List<String> names) {
        var found = find(call, arguments, names, false);
        return found instanceof Found.Missing ? find(call, arguments, names, true) : found;
    }

    private Found find(FuncCall call, List<Expr> arguments, List<String> names, boolean withNewer) {
        boolean isSpread = !call.funcVariadic();
        int count = arguments.size();
        int[] actual = new int[count];
        for (int i = 0; i < count; i++) {
            actual[i] = arguments.get(i).type();
        }
        var candidates = candidates(call, count, names, isSpread, withNewer);
        var best = exact(candidates, actual);
        if (best == null) {
            if (count == 1 && names.isEmpty() && bound(call) == null) {
                var conversion =
                        conversion(call.funcname(), arguments.getFirst(), call.location() + 1);
                if (conversion != null) {
                    return conversion;
                }
            }
            var callable = OverloadResolution.callable(analysis, actual, count, candidates);
            if (callable.isEmpty()) {
                return MISSING;
            }
            best =
                    callable.size() == 1
                            ? callable.getFirst()
                            : OverloadResolution.best(analysis, actual, count, callable);
        }
        if (best == null || best.oid() == 0) {
            return AMBIGUOUS;
        }
        int[] order = best.order();
        if (order != null && !isSpread && count > 0 && order[count - 1] != count - 1) {
            // VARIADIC marks the last argument, which must be the last parameter.
            return MISSING;
        }
        return new Found.Function(ProcedureCatalog.get(analysis.catalog, best.oid()), best);
    }

    private static @Nullable OverloadCandidate exact(
            List<OverloadCandidate> candidates, int[] actual) {
        for (var candidate : candidates) {
            if (Arrays.equals(candidate.types(), 0, actual.length, actual, 0, actual.length)) {
                return candidate;
            }
        }
        return null;
    }

    private @Nullable Found conversion(List<String> name, Expr argument, int location) {
        var schemas =
                analysis.searchPath.stream()
                        .filter(schema -> !analysis.isTemporary(schema))
                        .toList();
        var type = TypeResolver.find(name, analysis.catalog, schemas, location);
        if (type == null || type.kind() == TypeKind.COMPOSITE) {
            return null;
        }
        int source = argument.type();
        boolean isConversion;
        if (source == Oids.UNKNOWN && argument instanceof Expr.Const) {
            isConversion = true;
        } else {
            var path = CoercionPath.find(analysis.types, type.oid(), source, Context.EXPLICIT);
            boolean isRow = source == Oids.RECORD || analysis.types.isComposite(source);
            isConversion =
                    path.method() == Method.RELABEL
                            || path.method() == Method.VIA_OID
                            || (path.method() == Method.VIA_TEXT
                                    && !(isRow && type.category() == TypeCategory.STRING));
        }
        return isConversion ? new Found.Conversion(type.oid()) : null;
    }

    /// Returns the function to which stored SQL has bound the call, or null. Overloads that were
    /// created later must not take the call over, or make it ambiguous.
    private @Nullable Procedure bound(FuncCall call) {
        int oid = analysis.keepsBindings ? Bindings.oid(call.binding()) : 0;
        return oid == 0 ? null : ProcedureCatalog.of(analysis.catalog, oid);
    }

    /// @param isSpread whether several arguments may match a VARIADIC parameter
    private List<OverloadCandidate> candidates(
            FuncCall call, int count, List<String> names, boolean isSpread, boolean withNewer) {
        var bound = bound(call);
        if (bound != null) {
            var only = candidate(bound, count, names, isSpread, 0);
            return only == null ? List.of() : List.of(only);
        }
        int location = call.location() + 1;
        var qualified = QualifiedName.of(call.funcname(), analysis.catalog);
        var schema = qualified.schema();
        int namespace =
                schema == null ? 0 : QualifiedName.namespace(schema, analysis.catalog, location);
        analysis.reportSchema(schema);
        var found = new ArrayList<OverloadCandidate>();
        for (var procedure : ProcedureCatalog.named(analysis.catalog, qualified.name())) {
            if (!withNewer
                    && (procedure.isNewer() || (!names.isEmpty() && procedure.hasNewerNames()))) {
                continue;
            }
            if (!Bindings.admits(call.binding(), analysis.catalog, procedure.argumentTypes())) {
                continue;
            }
            int home = procedure.namespace();
            int position =
                    namespace == 0 ? analysis.searchPath.indexOf(home) : namespace == home ? 0 : -1;
            if (position >= 0 && (namespace != 0 || !analysis.isTemporary(home))) {
                var candidate = candidate(procedure, count, names, isSpread, position);
                if (candidate != null) {
                    add(found, candidate, count);
                }
            }
        }
        return found;
    }

    private static @Nullable OverloadCandidate candidate(
            Procedure procedure,
            int count,
            List<String> names,
            boolean isSpread,
            int pathPosition) {
        var parameters = procedure.argumentTypes();
        int declared = parameters.size();
        boolean isVariadic = procedure.variadic() != 0 && isSpread && declared <= count;
        int missing = Math.max(0, declared - count);
        if (missing > procedure.defaults().size()
                || (declared < count && !isVariadic)
                || (!names.isEmpty() && procedure.variadic() != 0 && isSpread)) {
            return null;
        }
        int[] order = null;
        if (!names.isEmpty()) {
            order = order(procedure, count, names);
            if (order == null) {
                return null;
            }
        }
        int[] types = new int[Math.max(declared, count)];
        for (int i = 0; i < declared; i++) {
            types[i] = parameters.get(order == null ? i : order[i]);
        }
        if (isVariadic) {
            Arrays.fill(types, declared - 1, types.length, procedure.variadic());
        }
        int variadics = isVariadic ? count - declared + 1 : 0;
        return new OverloadCandidate(procedure.oid(), types, variadics, order, pathPosition);
    }

    /// Returns the parameter index for each argument, or null if the names do not match.
    private static int @Nullable [] order(Procedure procedure, int count, List<String> names) {
        int declared = procedure.argumentTypes().size();
        var inputs = procedure.inputNames();
        if (inputs.size() != declared) {
            return null;
        }
        int[] order = new int[declared];
        boolean[] isGiven = new boolean[declared];
        int positional = count - names.size();
        for (int i = 0; i < count; i++) {
            int parameter = i < positional ? i : inputs.indexOf(names.get(i - positional));
            if (parameter < 0 || isGiven[parameter]) {
                return null;
            }
            order[i] = parameter;
            isGiven[parameter] = true;
        }
        int next = count;
        int firstDefault = declared - procedure.defaults().size();
        for (int i = 0; i < declared; i++) {
            if (!isGiven[i]) {
                if (i < firstDefault) {
                    return null;
                }
                order[next++] = i;
            }
        }
        return order;
    }

    /// Adds a candidate. Of two with the same argument types, the one earlier in the search path
    /// wins, then the one that is not variadic. If neither wins, the entry is marked as ambiguous.
    private static void add(List<OverloadCandidate> found, OverloadCandidate candidate, int count) {
        for (int i = 0; i < found.size(); i++) {
            var other = found.get(i);
            if (Arrays.equals(other.types(), 0, count, candidate.types(), 0, count)) {
                int preference = candidate.pathPosition() - other.pathPosition();
                if (preference == 0) {
                    preference = Boolean.compare(candidate.variadics() > 0, other.variadics() > 0);
                }
                if (preference < 0) {
                    found.set(i, candidate);
                } else if (preference == 0) {
                    found.set(
                            i,
                            new OverloadCandidate(0, other.types(), 0, null, other.pathPosition()));
                }
                return;
            }
        }
        found.add(candidate);
    }
}
