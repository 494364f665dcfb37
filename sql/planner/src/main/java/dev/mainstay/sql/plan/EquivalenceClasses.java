package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds and searches the [EquivalenceClass]es of a level. PostgreSQL's counterpart is
/// `equivclass.c`.
final class EquivalenceClasses {

    private final QueryLevel level;
    private final List<EquivalenceClass> classes = new ArrayList<>();
    private final Map<Membership, EquivalenceClass> byMember = new HashMap<>();

    /// The classes of each expression, in the order of `classes`. Built on demand, and dropped when
    /// a class changes.
    private @Nullable Map<Expr, List<EquivalenceClass>> byExpression;

    private record Membership(int family, int region, Expr expression, int type) {}

    EquivalenceClasses(QueryLevel level) {
        this.level = level;
    }

    List<EquivalenceClass> all() {
        return classes;
    }

    /// Adds an equality to the classes. Returns false if the condition cannot be part of a class.
    boolean add(Expr condition, int region) {
        if (!(condition instanceof Expr.OperatorCall call)
                || call.kind() != OperatorForm.PLAIN
                || call.arguments().size() != 2
                || VolatilityCheck.isVolatile(call)) {
            return false;
        }
        int family = OperatorFamilies.equalityFamily(call.operator());
        var left = call.arguments().getFirst();
        var right = call.arguments().getLast();
        if (family == 0 || left.equals(right)) {
            return false;
        }
        var operator = BuiltInOperators.get(call.operator());
        return join(family, region, left, operator.left(), right, operator.right());
    }

    private boolean join(
            int family, int region, Expr left, int leftType, Expr right, int rightType) {
        var a = find(family, region, left, leftType);
        var b = find(family, region, right, rightType);
        if (a != null && a.equals(b)) {
            return true;
        }
        if (a == null && b == null) {
            var made = new EquivalenceClass(family, region);
            enter(made, member(left, leftType));
            enter(made, member(right, rightType));
            classes.add(made);
            return true;
        }
        if (a == null) {
            return b != null && extend(b, left, leftType);
        }
        if (b == null) {
            return extend(a, right, rightType);
        }
        for (var member : b.members) {
            if (!a.accepts(member.type())) {
                return false;
            }
        }
        b.members.forEach(member -> enter(a, member));
        classes.remove(b);
        return true;
    }

    private boolean extend(EquivalenceClass known, Expr expression, int type) {
        if (!known.accepts(type)) {
            return false;
        }
        enter(known, member(expression, type));
        return true;
    }

    private EquivalenceClass.Member member(Expr expression, int type) {
        return new EquivalenceClass.Member(expression, type, level.bits(expression));
    }

    private void enter(EquivalenceClass known, EquivalenceClass.Member member) {
        known.add(member);
        byExpression = null;
        byMember.put(
                new Membership(known.family, known.region, member.expression(), member.type()),
                known);
    }

    private @Nullable EquivalenceClass find(int family, int region, Expr expression, int type) {
        return byMember.get(new Membership(family, region, expression, type));
    }

    /// Handles an outer join's `outside = inside` where `outside` equals a constant: only inner
    /// rows with that constant can match.
    void propagateConstant(
            Expr.OperatorCall call, Expr inside, EquivalenceClass outside, int region) {
        var constant = outside.constant();
        int family = OperatorFamilies.equalityFamily(call.operator());
        if (constant != null && family == outside.family) {
            var operator = BuiltInOperators.get(call.operator());
            int type =
                    call.arguments().getLast().equals(inside) ? operator.right() : operator.left();
            join(family, region, inside, type, constant.expression(), constant.type());
        }
    }

    /// Returns the class that equates the expression with a constant, or null.
    @Nullable EquivalenceClass constant(Expr expression, int region) {
        for (var known : containing(expression)) {
            if (known.region == region && known.constant() != null) {
                return known;
            }
        }
        return null;
    }

    /// Returns the representative of the expression's class, so that sort orders by equal
    /// expressions compare equal.
    Expr canonical(Expr expression, int region) {
        for (var known : containing(expression)) {
            if (known.region == region) {
                var constant = known.constant();
                return constant == null
                        ? known.members.getFirst().expression()
                        : constant.expression();
            }
        }
        return expression;
    }

    private List<EquivalenceClass> containing(Expr expression) {
        if (classes.isEmpty()) {
            return List.of();
        }
        if (byExpression == null) {
            byExpression = new HashMap<>();
            for (var known : classes) {
                for (var member : known.members) {
                    byExpression
                            .computeIfAbsent(member.expression(), _ -> new ArrayList<>(1))
                            .add(known);
                }
            }
        }
        return byExpression.getOrDefault(expression, List.of());
    }
}
