package dev.mainstay.sql.query;

import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Views with `security_barrier`: nothing that could tell of a row, by an error or otherwise, sees
/// it before the view has let it through.
public final class SecurityBarriers {

    public static final String OPTION = "security_barrier";

    private SecurityBarriers() {}

    /// Read when the first such view is.
    private static final class Leakproof {
        static final Set<Integer> FUNCTIONS =
                Seed.of("pg_proc").rows().stream()
                        .filter(row -> row.isTrue("proleakproof"))
                        .map(row -> row.oid("oid"))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /// Whether a condition may see rows that the view hides.
    public static boolean mayPass(Expr condition) {
        return !ExprTree.contains(
                condition,
                part -> !isLeakproof(part) && ExprTree.contains(part, SecurityBarriers::maySeeRow));
    }

    private static boolean maySeeRow(Expr part) {
        return part instanceof Expr.Var || part instanceof Expr.SubLink;
    }

    private static boolean isLeakproof(Expr part) {
        return switch (part) {
            case Expr.Var _, Expr.Bool _, Expr.NullTest _, Expr.BooleanTest _, Expr.Relabel _ ->
                    true;
            case Expr.OperatorCall call -> Leakproof.FUNCTIONS.contains(call.function());
            case Expr.ScalarArrayCall call -> Leakproof.FUNCTIONS.contains(call.function());
            default -> false;
        };
    }

    /// The conditions of a view and one more, in whatever order they are asked. What may pass stays
    /// apart, for indexes.
    public static List<Expr> behind(List<Expr> ofView, Expr condition) {
        var all = new ArrayList<>(ofView);
        if (ofView.isEmpty() || mayPass(condition)) {
            all.add(condition);
            return all;
        }
        all.removeIf(part -> !mayPass(part));
        if (condition instanceof Expr.Bool(var kind, var parts, _) && kind == Expr.BoolKind.AND) {
            parts.stream().filter(SecurityBarriers::mayPass).forEach(all::add);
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
