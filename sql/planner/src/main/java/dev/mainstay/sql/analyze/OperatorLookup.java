package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Bindings;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInOperators.Operator;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.kind.OperatorKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Resolves an operator by its name and operand types, and builds the call. PostgreSQL:
/// `parse_oper.c`.
final class OperatorLookup {

    private final AnalysisState analysis;
    private final TypeCatalog types;
    private final boolean isImplied;

    OperatorLookup(AnalysisState analysis) {
        this(analysis, false);
    }

    private OperatorLookup(AnalysisState analysis, boolean isImplied) {
        this.analysis = analysis;
        this.types = analysis.types;
        this.isImplied = isImplied;
    }

    /// Returns a lookup for the operators that a statement cannot qualify one by one: those of IS
    /// DISTINCT FROM, NULLIF, CASE, USING and row comparisons.
    OperatorLookup implied() {
        return new OperatorLookup(analysis, true);
    }

    /// Builds an operator call. `left` is null for a prefix operator.
    Expr call(List<String> name, @Nullable Expr left, Expr right, int location) {
        return call(OperatorForm.PLAIN, name, left, right, location);
    }

    Expr call(OperatorForm kind, List<String> name, @Nullable Expr left, Expr right, int location) {
        int rightType = right.type();
        var operator =
                left == null
                        ? prefix(name, rightType, location)
                        : binary(name, left.type(), rightType, location);
        checkDefined(operator, location);
        int[] actual = left == null ? new int[] {rightType} : new int[] {left.type(), rightType};
        int[] declared =
                left == null
                        ? new int[] {operator.right()}
                        : new int[] {operator.left(), operator.right()};
        int result =
                Polymorphism.resolve(analysis, actual, declared, actual.length, operator.result());
        var arguments =
                left == null
                        ? List.of(convert(right, declared[0]))
                        : List.of(convert(left, declared[0]), convert(right, declared[1]));
        var cast = analysis.coercions.withImpliedCasts(operator.function(), arguments);
        if (!cast.equals(arguments)) {
            var builtIn = List.of("pg_catalog", operator.name());
            return call(kind, builtIn, cast.getFirst(), cast.getLast(), location);
        }
        return new Expr.OperatorCall(
                kind, operator.oid(), operator.function(), result, arguments, location);
    }

    private void checkDefined(Operator operator, int location) {
        if (operator.function() == 0) {
            throw SqlErrors.undefinedFunction(
                            "operator is only a shell: %s%s %s"
                                    .formatted(
                                            operator.left() == 0
                                                    ? ""
                                                    : types.name(operator.left()) + " ",
                                            operator.name(),
                                            types.name(operator.right())))
                    .at(location);
        }
    }

    private Expr convert(Expr argument, int type) {
        return analysis.coercions.toType(argument, type, -1, CoercionMode.IMPLICIT);
    }

    /// Builds `left operator ANY (right)`, or ALL.
    Expr callOnArray(List<String> name, boolean isAll, Expr left, Expr right, int location) {
        int arrayType = right.type();
        int element = arrayType == Oids.UNKNOWN ? Oids.UNKNOWN : types.baseElement(arrayType);
        if (element == 0) {
            throw wrongObject("op ANY/ALL (array) requires array on right side", location);
        }
        var operator = binary(name, left.type(), element, location);
        checkDefined(operator, location);
        int[] actual = {left.type(), element};
        int[] declared = {operator.left(), operator.right()};
        int result = Polymorphism.resolve(analysis, actual, declared, 2, operator.result());
        if (result != Oids.BOOL) {
            throw wrongObject("op ANY/ALL (array) requires operator to yield boolean", location);
        }
        int wanted = arrayType;
        if (!Oids.isPolymorphic(declared[1])) {
            wanted = types.arrayOf(declared[1]);
            if (wanted == 0) {
                throw ObjectErrors.noArrayType(types.name(declared[1])).at(location);
            }
        }
        return new Expr.ScalarArrayCall(
                operator.oid(),
                operator.function(),
                isAll,
                convert(left, declared[0]),
                convert(right, wanted),
                location);
    }

    private static SqlException wrongObject(String message, int location) {
        return SqlErrors.wrongObjectType(message).at(location);
    }

    Operator binary(List<String> name, int left, int right, int location) {
        var candidates = named(name, location);
        var text = String.join(".", name);
        var found = exact(candidates, left, right);
        if (found != null) {
            return found;
        }
        var binary = new ArrayList<OverloadCandidate>();
        for (var operator : candidates) {
            if (operator.kind() == OperatorKind.INFIX) {
                binary.add(
                        new OverloadCandidate(
                                operator.oid(), new int[] {operator.left(), operator.right()}));
            }
        }
        return choose(
                binary,
                new int[] {left, right},
                () -> types.name(left) + " " + text + " " + types.name(right),
                location);
    }

    private @Nullable Operator exact(List<Operator> operators, int left, int right) {
        boolean wasUnknown = left == Oids.UNKNOWN || right == Oids.UNKNOWN;
        int first = left == Oids.UNKNOWN ? right : left;
        int second = right == Oids.UNKNOWN ? left : right;
        var found = OperatorCatalog.exact(operators, first, second);
        if (found == null && wasUnknown && first != Oids.UNKNOWN) {
            int base = types.base(first);
            return base == first ? null : OperatorCatalog.exact(operators, base, base);
        }
        return found;
    }

    private Operator prefix(List<String> name, int right, int location) {
        var candidates = named(name, location);
        var found = OperatorCatalog.exact(candidates, 0, right);
        if (found != null) {
            return found;
        }
        var prefixes = new ArrayList<OverloadCandidate>();
        for (var operator : candidates) {
            if (operator.kind() == OperatorKind.PREFIX) {
                prefixes.add(new OverloadCandidate(operator.oid(), new int[] {operator.right()}));
            }
        }
        var text = String.join(".", name);
        return choose(prefixes, new int[] {right}, () -> text + " " + types.name(right), location);
    }

    private Operator choose(
            List<OverloadCandidate> candidates,
            int[] arguments,
            Supplier<String> signature,
            int location) {
        int count = arguments.length;
        var callable = OverloadResolution.callable(analysis, arguments, count, candidates);
        if (callable.size() == 1) {
            return OperatorCatalog.get(analysis.catalog, callable.getFirst().oid());
        }
        if (callable.isEmpty()) {
            throw SqlErrors.undefinedFunction("operator does not exist: " + signature.get())
                    .withHint(
                            count == 1
                                    ? "No operator matches the given name and argument type. You"
                                            + " might need to add an explicit type cast."
                                    : "No operator matches the given name and argument types. You"
                                            + " might need to add explicit type casts.")
                    .at(location);
        }
        var best = OverloadResolution.best(analysis, arguments, count, callable);
        if (best == null) {
            throw new SqlException(
                            SqlState.AMBIGUOUS_FUNCTION,
                            "operator is not unique: " + signature.get())
                    .withHint(
                            "Could not choose a best candidate operator. You might need to add"
                                    + " explicit type casts.")
                    .at(location);
        }
        return OperatorCatalog.get(analysis.catalog, best.oid());
    }

    /// Returns the operators that this name, which may end in a binding, may mean.
    private List<Operator> named(List<String> name, int location) {
        int comment = name.getLast().indexOf("/*");
        if (comment < 0) {
            return visible(name, location);
        }
        var binding = name.getLast().substring(comment);
        int oid = analysis.keepsBindings ? Bindings.oid(binding) : 0;
        var bound = oid == 0 ? null : OperatorCatalog.of(analysis.catalog, oid);
        if (bound != null) {
            return List.of(bound);
        }
        var plain = new ArrayList<>(name);
        plain.add(plain.removeLast().substring(0, comment));
        return visible(plain, location).stream()
                .filter(one -> Bindings.admits(binding, analysis.catalog, Bindings.operands(one)))
                .toList();
    }

    private List<Operator> visible(List<String> name, int location) {
        var catalog = analysis.catalog;
        var schema = name.size() > 1 ? QualifiedName.of(name, catalog).schema() : null;
        if (schema != null) {
            int namespace = QualifiedName.namespace(schema, catalog, location);
            analysis.reportSchema(schema);
            return OperatorCatalog.visible(catalog, name.getLast(), List.of(namespace));
        }
        if (analysis.isStoredText() || isImpliedWithoutPath()) {
            // An implied name has no place for the schema of `citext`'s operator.
            return OperatorCatalog.named(catalog, name.getLast()).stream()
                    .filter(operator -> BuiltInOperators.of(operator.oid()) != null)
                    .toList();
        }
        return OperatorCatalog.visible(
                catalog, name.getLast(), OperatorCatalog.searchPath(catalog, analysis.searchPath));
    }

    /// Returns whether the operator is an implied one in DDL that runs with an empty search path.
    /// Such DDL qualifies every name that it can, and casts the operands if it means another
    /// operator.
    private boolean isImpliedWithoutPath() {
        return isImplied && analysis.context.isOfDdl() && analysis.catalog.creationNamespace() == 0;
    }
}
