package dev.mainstay.sql.query;

import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Enforces `security_barrier` views: a condition that could leak a row, by an error or otherwise,
/// is evaluated only after the view's own conditions have accepted the row.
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

    /// Returns true if the condition is leakproof, and so may run on rows that the view hides.
    public static boolean isSafeBeforeBarrier(Expr condition) {
        return !ExprTree.contains(
                condition,
                part -> !isLeakproof(part) && ExprTree.contains(part, SecurityBarriers::maySeeRow));
    }

    private static boolean maySeeRow(Expr part) {
        return part instanceof Expr.Var
                || part instanceof Expr.Slot
                || part instanceof Expr.SubLink;
    }

    private static boolean isLeakproof(Expr part) {
        return switch (part) {
            case Expr.Var _,
                    Expr.Slot _,
                    Expr.Bool _,
                    Expr.NullTest _,
                    Expr.BooleanTest _,
                    Expr.Relabel _ ->
                    true;
            case Expr.OperatorCall call -> Leakproof.FUNCTIONS.contains(call.function());
            case Expr.ScalarArrayCall call -> Leakproof.FUNCTIONS.contains(call.function());
            default -> false;
        };
    }

    /// Combines a view's conditions with an outer condition into a list that is safe in any order
    /// of evaluation. A CASE guards whatever could leak; leakproof conditions also stay separate,
    /// so that indexes can use them.
    public static List<Expr> addBehindBarrier(List<Expr> ofView, Expr condition) {
        var all = new ArrayList<>(ofView);
        if (ofView.isEmpty() || isSafeBeforeBarrier(condition)) {
            all.add(condition);
            return all;
        }
        all.removeIf(part -> !isSafeBeforeBarrier(part));
        if (condition instanceof Expr.Bool(var kind, var parts, _) && kind == Expr.BoolKind.AND) {
            parts.stream().filter(SecurityBarriers::isSafeBeforeBarrier).forEach(all::add);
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
