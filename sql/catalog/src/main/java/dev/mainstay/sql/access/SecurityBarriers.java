package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// PostgreSQL's rule for the rows that a policy or a `security_barrier` view hides: only a
/// leakproof condition may see them. Any other could reveal a row by an error, a side effect, or
/// the number of rows that an index finds for it. The counterpart is `contain_leaked_vars`.
public final class SecurityBarriers {

    public static final String OPTION = "security_barrier";

    private SecurityBarriers() {}

    /// Loads the oids of the leakproof functions on first use.
    private static final class Leakproof {
        static final Set<Integer> FUNCTIONS =
                Seed.of("pg_proc").rows().stream()
                        .filter(row -> row.isTrue("proleakproof"))
                        .map(row -> row.oid("oid"))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /// Returns whether a condition may run on the hidden rows of any of its tables.
    public static boolean isLeakproof(Expr condition, CatalogView catalog) {
        return isLeakproof(condition, _ -> true, catalog);
    }

    /// Returns whether a condition passes the columns of hidden rows only to leakproof functions.
    ///
    /// @param mayBeHidden tests whether a column may come from a hidden row
    public static boolean isLeakproof(
            Expr condition, Predicate<Expr.Var> mayBeHidden, CatalogView catalog) {
        Predicate<Expr> readsRow =
                part ->
                        part instanceof Expr.Var column
                                ? mayBeHidden.test(column)
                                : part instanceof Expr.Slot || part instanceof Expr.SubLink;
        return !ExprTree.contains(
                condition,
                part -> !isLeakproofItself(part, catalog) && ExprTree.contains(part, readsRow));
    }

    private static boolean isLeakproofItself(Expr part, CatalogView catalog) {
        return switch (part) {
            case Expr.Var _,
                    Expr.Slot _,
                    Expr.Bool _,
                    Expr.NullTest _,
                    Expr.BooleanTest _,
                    Expr.Relabel _,
                    Expr.Collate _,
                    Expr.Field _ ->
                    true;
            case Expr.OperatorCall _, Expr.ScalarArrayCall _, Expr.FunctionCall _ ->
                    isLeakproof(ExprTree.function(part), catalog);
            case Expr.RowCompare rows ->
                    rows.operators().stream()
                            .map(BuiltInOperators::of)
                            .allMatch(operator ->
                                    operator != null && isLeakproof(operator.function(), catalog));
            default -> false;
        };
    }

    private static boolean isLeakproof(int function, CatalogView catalog) {
        var routine = CatalogKeys.isBuiltIn(function) ? null : catalog.routine(function);
        return routine == null ? Leakproof.FUNCTIONS.contains(function) : routine.isLeakproof();
    }

    /// Combines a view's conditions with an outer condition into a list that is safe in any order
    /// of evaluation. A CASE guards whatever could leak; leakproof conditions also stay separate,
    /// so that indexes can use them.
    ///
    /// @param isComputed tests whether a column stands for an expression, which may not be
    ///   leakproof
    public static List<Expr> addBehindBarrier(
            List<Expr> ofView,
            Expr condition,
            Predicate<Expr.Var> isComputed,
            CatalogView catalog) {
        Predicate<Expr> isSafe =
                part ->
                        isLeakproof(part, catalog)
                                && !ExprTree.contains(
                                        part,
                                        node ->
                                                node instanceof Expr.Var column
                                                        && isComputed.test(column));
        var all = new ArrayList<>(ofView);
        if (ofView.isEmpty() || isSafe.test(condition)) {
            all.add(condition);
            return all;
        }
        all.removeIf(isSafe.negate());
        if (condition instanceof Expr.Bool(var kind, var parts, _) && kind == Expr.BoolKind.AND) {
            parts.stream().filter(isSafe).forEach(all::add);
        }
        var shown =
                ofView.size() == 1
                        ? ofView.getFirst()
                        : new Expr.Bool(Expr.BoolKind.AND, ofView, 0);
        var no = new Expr.Const(Oids.BOOL, -1, false, 0);
        all.add(new Expr.Case(null, List.of(new Expr.When(shown, condition)), no, Oids.BOOL, 0));
        return all;
    }
}
