package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.CollatedFunctions;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives the collation of each node of one expression, and tells the operators and calls that
/// depend on it: an operator becomes its variant ([CollatedOperators]), and a call gets a mark on
/// its first argument ([Expr.Collate]). PostgreSQL: `assign_collations_walker`.
final class ExpressionCollations {

    private final QueryCollations level;
    private final AnalysisState analysis;
    private final CollationCatalog collations;

    /// The collation of the node that [#bind] has returned last.
    private DerivedCollation derived = DerivedCollation.NONE;

    /// What [Expr.CaseValue] stands for, and the columns of the subquery being compared.
    private @Nullable DerivedCollation operand;

    private List<DerivedCollation> subquery = List.of();

    ExpressionCollations(QueryCollations level) {
        this.level = level;
        this.analysis = level.analysis;
        this.collations = analysis.collations;
    }

    DerivedCollation derive(Expr expression) {
        var _ = bind(expression);
        return derived;
    }

    Expr bind(Expr expression) {
        if (expression instanceof Expr.Collate mark && mark.input() != null) {
            return bind(mark.argument());
        }
        var outerOperand = operand;
        var outerSubquery = subquery;
        if (expression instanceof Expr.SubLink link) {
            subquery = level.below(link.query()).bind();
        }
        boolean hasOperand =
                expression instanceof Expr.CoerceArray
                        || (expression instanceof Expr.Case choice && choice.operand() != null);
        var children = new ArrayList<DerivedCollation>();
        var node =
                ExprTree.map(
                        expression,
                        child -> {
                            var bound = bind(child);
                            if (hasOperand && children.isEmpty()) {
                                operand = derived;
                            }
                            children.add(derived);
                            return bound;
                        });
        var input = input(node, children);
        derived = result(node, children, input);
        operand = outerOperand;
        subquery = outerSubquery;
        return withInput(node, children, input);
    }

    /// Returns the common collation of a node's arguments.
    private DerivedCollation input(Expr node, List<DerivedCollation> children) {
        return merge(
                switch (node) {
                    case Expr.Row _, Expr.RowCompare _, Expr.FieldStore _, Expr.Grouping _ ->
                            List.of();
                    case Expr.Case e when e.operand() != null ->
                            children.subList(1, children.size());
                    case Expr.CoerceArray _ -> children.subList(0, 1);
                    case Expr.AggregateCall e ->
                            children.subList(
                                    0,
                                    e.direct().size()
                                            + (e.direct().isEmpty() || e.arguments().size() == 1
                                                    ? e.arguments().size()
                                                    : 0));
                    default -> children;
                });
    }

    private DerivedCollation merge(List<DerivedCollation> all) {
        var merged = DerivedCollation.NONE;
        for (var one : all) {
            merged = merged.merge(one, collations);
        }
        return level.resolve(merged);
    }

    private DerivedCollation result(
            Expr node, List<DerivedCollation> children, DerivedCollation input) {
        int type = node.type();
        int at = node.location();
        int own = collations.ofType(type);
        return switch (node) {
            case Expr.Collate e ->
                    new DerivedCollation(
                            type,
                            e.collation(),
                            DerivedCollation.Strength.EXPLICIT,
                            0,
                            at,
                            List.of());
            case Expr.Var e -> level.of(e);
            case Expr.Param e
                    when e.isExecution() && -e.number() <= subquery.size() && e.number() < 0 ->
                    subquery.get(-1 - e.number()).referenced(type, at);
            case Expr.Param e when own != 0 && analysis.collationOf(e) != 0 ->
                    DerivedCollation.implicit(type, analysis.collationOf(e), at);
            case Expr.CaseValue e when !e.isDomainValue() && operand != null ->
                    operand.referenced(type, at);
            case Expr.SubLink e when e.test() == null && e.kind() != Expr.SubLinkKind.EXISTS ->
                    subquery.getFirst().referenced(type, at);
            case Expr.Row _ when type == Oids.RECORD -> DerivedCollation.ofRow(type, children);
            case Expr.Field e when analysis.collationOf(e) != 0 ->
                    DerivedCollation.implicit(type, analysis.collationOf(e), at);
            case Expr.Field e -> field(e, input);
            case Expr.CoerceToDomain _ when own != Collation.DEFAULT ->
                    DerivedCollation.implicit(type, own, at);
            default -> {
                boolean passesOn =
                        own == 0
                                ? (type == Oids.RECORD || type == Oids._RECORD)
                                        && !input.fields().isEmpty()
                                : input.strength() != DerivedCollation.Strength.NONE;
                yield passesOn ? input.withType(type) : DerivedCollation.implicit(type, own, at);
            }
        };
    }

    private DerivedCollation field(Expr.Field field, DerivedCollation row) {
        var fields =
                row.fields().isEmpty()
                        ? level.columns(analysis.catalog.relationOfType(field.row().type()))
                        : row.fields();
        return field.attribute() >= 1 && field.attribute() <= fields.size()
                ? fields.get(field.attribute() - 1).referenced(field.type(), field.location())
                : level.ofType(field.type());
    }

    private Expr withInput(Expr node, List<DerivedCollation> children, DerivedCollation input) {
        return switch (node) {
            case Expr.OperatorCall e -> operator(e, children, input);
            case Expr.ScalarArrayCall e when isUsers(e.operator()) ->
                    call(e, e.function(), children, input);
            case Expr.ScalarArrayCall e -> e.withOperator(operator(e.operator(), children));
            case Expr.RowCompare e -> {
                int count = e.operators().size();
                var operators = new ArrayList<Integer>(count);
                for (int i = 0; i < count; i++) {
                    operators.add(
                            operator(
                                    e.operators().get(i),
                                    List.of(children.get(i), children.get(count + i))));
                }
                yield new Expr.RowCompare(e.kind(), operators, e.left(), e.right());
            }
            case Expr.MinMax _ -> {
                var collator = collator(children, input);
                yield collator.isC() ? node : marked(node, input, collator);
            }
            case Expr.FunctionCall e when !children.isEmpty() ->
                    call(e, e.function(), children, input);
            case Expr.WindowCall e when !e.arguments().isEmpty() ->
                    call(e, e.function(), children, input);
            case Expr.AggregateCall e when !e.arguments().isEmpty() ->
                    aggregate(e, children, input);
            default -> node;
        };
    }

    /// Returns the collator of a call. The first argument that has texts decides about the type.
    private Collator collator(List<DerivedCollation> arguments, DerivedCollation input) {
        for (var argument : arguments) {
            if (collations.ofType(argument.type()) != 0) {
                return collations.collator(input.usable());
            }
        }
        return arguments.getFirst().collator(collations);
    }

    private int operator(int operator, List<DerivedCollation> arguments) {
        var input = merge(arguments);
        if (CollatedOperators.usesCtype(operator)) {
            int function = BuiltInOperators.get(CollatedOperators.plain(operator)).function();
            return CollatedOperators.of(
                    operator, ctype(input, Objects.requireNonNull(BuiltInProcedures.of(function))));
        }
        return CollatedOperators.of(
                operator,
                input.fields().isEmpty() ? collator(arguments, input) : input.collator(collations));
    }

    private Collator ctype(DerivedCollation input, Procedure function) {
        var name = function.name();
        return input.ctype(
                collations,
                name.contains("like") && !name.startsWith("regexp")
                        ? "ILIKE"
                        : function.argumentTypes().size() > 1
                                ? "regular expression"
                                : name + "() function");
    }

    private static boolean isUsers(int operator) {
        return operator >= 0 && BuiltInOperators.of(operator) == null;
    }

    private Expr operator(
            Expr.OperatorCall call, List<DerivedCollation> children, DerivedCollation input) {
        if (isUsers(call.operator())) {
            return call(call, call.function(), children, input);
        }
        return call.withOperator(operator(call.operator(), children));
    }

    /// Marks a call if its collation can change its result.
    private Expr call(
            Expr call, int function, List<DerivedCollation> children, DerivedCollation input) {
        var builtIn = BuiltInProcedures.of(function);
        boolean isExtreme = builtIn != null && isExtreme(builtIn);
        if (function == CollationUse.PG_COLLATION_FOR) {
            return marked(call, input, Collator.C);
        }
        if (builtIn != null && CollatedFunctions.usesCtype(builtIn)) {
            var ctype = ctype(input, builtIn);
            return CollatedFunctions.depends(builtIn, ctype) ? marked(call, input, ctype) : call;
        }
        if (builtIn != null && !isExtreme && !CollatedFunctions.isListed(builtIn)) {
            return call;
        }
        var collator = collator(children, input);
        boolean depends =
                builtIn == null
                        ? mattersToUserCode(call, input, collator)
                        : isExtreme
                                ? !collator.isC()
                                : CollatedFunctions.depends(builtIn, collator);
        return depends ? marked(call, input, collator) : call;
    }

    /// A routine's variables have the default collation unless its call is marked. A user's
    /// aggregate or operator may instead call a built-in function, which has "C" unless the call is
    /// marked.
    private boolean mattersToUserCode(Expr call, DerivedCollation input, Collator collator) {
        int own = input.determinate();
        return (own != 0 && !collator.equals(collations.ofDatabase()))
                || (own != 0 && !collations.ctype(own).equals(collations.ctype(Collation.DEFAULT)))
                || (!(call instanceof Expr.FunctionCall) && !collator.isC());
    }

    private static boolean isExtreme(Procedure function) {
        return function.kind() == RoutineKind.AGGREGATE
                && (function.name().equals("min")
                        || function.name().equals("max")
                        || function.name().equals("mode"));
    }

    private static Expr marked(Expr call, DerivedCollation input, Collator collator) {
        boolean[] isFirst = {true};
        return ExprTree.map(
                call,
                argument -> {
                    var result =
                            isFirst[0]
                                    ? new Expr.Collate(argument, input.determinate(), collator, 0)
                                    : argument;
                    isFirst[0] = false;
                    return result;
                });
    }

    /// Binds an aggregate. Its sort keys, and with DISTINCT its arguments, have their own
    /// collations.
    private Expr aggregate(
            Expr.AggregateCall call, List<DerivedCollation> children, DerivedCollation input) {
        int first = call.direct().size();
        int count = call.arguments().size();
        var order = new ArrayList<Expr.SortKey>();
        for (var key : call.order()) {
            var own = children.get(first + count + order.size());
            if (first == count && call.order().size() == count) {
                // A hypothetical row is compared with the sorted values.
                own = own.merge(children.get(order.size()), collations).withType(own.type());
            }
            own.checkNoConflict(collations);
            var collator = own.collator(collations);
            order.add(
                    key.with()
                            .operator(CollatedOperators.of(key.operator(), collator))
                            .equality(CollatedOperators.of(key.equality(), collator))
                            .build());
        }
        var arguments = new ArrayList<>(call.arguments());
        for (int i = 0; call.isDistinct() && i < count; i++) {
            children.get(i).checkNoConflict(collations);
            var collator = children.get(i).collator(collations);
            if (!collator.isC()) {
                arguments.set(
                        i,
                        new Expr.Collate(arguments.get(i), children.get(i).usable(), collator, 0));
            }
        }
        var bound = call.with().arguments(arguments).order(order).build();
        return call.isDistinct() || first > 0
                ? bound
                : call(bound, call.function(), children.subList(0, count), input);
    }
}
