package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.seed.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's btree operator families (`pg_amop`): sets of operators that agree on equality and
/// order. A member's strategy is 1 for <, 2 for <=, 3 for =, 4 for >=, 5 for >.
final class OperatorFamilies {

    static final int LESS = 1;
    static final int LESS_OR_EQUAL = 2;
    static final int EQUAL = 3;
    static final int GREATER_OR_EQUAL = 4;
    static final int GREATER = 5;

    private static final int BTREE = 403;
    private static final OperatorFamilies ALL = new OperatorFamilies();

    private final Map<Integer, List<Member>> byOperator = new HashMap<>();
    private final Map<Slot, Integer> byTypes = new HashMap<>();
    private final Map<Integer, Integer> familyOfClass = new HashMap<>();
    private final Map<Integer, Integer> defaultFamily = new HashMap<>();

    record Member(int family, int left, int right, int strategy, int operator) {}

    private OperatorFamilies() {
        for (var row : Seed.of("pg_amop").rows()) {
            if (row.oid("amopmethod") == BTREE) {
                var member =
                        new Member(
                                row.oid("amopfamily"),
                                row.oid("amoplefttype"),
                                row.oid("amoprighttype"),
                                row.oid("amopstrategy"),
                                row.oid("amopopr"));
                byOperator.computeIfAbsent(member.operator(), _ -> new ArrayList<>()).add(member);
                byTypes.put(
                        new Slot(member.family(), member.left(), member.right(), member.strategy()),
                        member.operator());
            }
        }
        for (var row : Seed.of("pg_opclass").rows()) {
            if (row.oid("opcmethod") == BTREE) {
                familyOfClass.put(row.oid("oid"), row.oid("opcfamily"));
                if (row.isTrue("opcdefault")) {
                    defaultFamily.put(row.oid("opcintype"), row.oid("opcfamily"));
                }
            }
        }
    }

    private record Slot(int family, int left, int right, int strategy) {}

    /// Returns the operator's memberships; empty if it is no btree operator.
    static List<Member> of(int operator) {
        if (operator < 0) {
            var collator = CollatedOperators.collator(operator);
            return of(CollatedOperators.plain(operator)).stream()
                    .map(one ->
                            new Member(
                                    CollatedOperators.family(one.family(), collator),
                                    one.left(),
                                    one.right(),
                                    one.strategy(),
                                    operator))
                    .toList();
        }
        return ALL.byOperator.getOrDefault(operator, List.of());
    }

    /// Returns the operator's strategy in a family, or 0.
    static int strategy(int operator, int family) {
        if (family < 0) {
            // The plain `=` belongs to the families of all deterministic collators.
            return operator == CollatedOperators.of(operator, CollatedOperators.collator(family))
                    ? strategy(CollatedOperators.plain(operator), CollatedOperators.plain(family))
                    : 0;
        }
        for (var member : of(operator)) {
            if (member.family() == family) {
                return member.strategy();
            }
        }
        return 0;
    }

    /// Returns the family's operator for these types, or 0.
    static int operator(int family, int left, int right, int strategy) {
        int plain =
                ALL.byTypes.getOrDefault(
                        new Slot(CollatedOperators.plain(family), left, right, strategy), 0);
        return CollatedOperators.of(plain, CollatedOperators.collator(family));
    }

    /// Returns the family of an index column, by its operator class or else by its type.
    static int family(int operatorClass, int type) {
        var family = ALL.familyOfClass.get(operatorClass);
        return family != null ? family : ALL.defaultFamily.getOrDefault(type, 0);
    }

    /// Returns the family of an index column under its collator, or 0 if this node cannot compute
    /// its keys.
    static int family(Index.Part part) {
        return part.collator().isCurrent()
                ? CollatedOperators.family(
                        family(part.operatorClass(), part.type()), part.collator())
                : 0;
    }

    static boolean isEquality(int operator) {
        return of(operator).stream().anyMatch(member -> member.strategy() == EQUAL);
    }

    /// Returns the family in which the operator is equality, or 0.
    ///
    /// A comparison of a local time with a moment does not count: when clocks change, several local
    /// times equal one moment, so it proves neither uniqueness nor a sort order. The same holds
    /// under a nondeterministic collation.
    static int equalityFamily(int operator) {
        for (var member : of(operator)) {
            if (member.strategy() == EQUAL
                    && CollatedOperators.isDeterministic(operator)
                    && IndexBoundValues.isExact(member.left(), member.right())
                    && IndexBoundValues.isExact(member.right(), member.left())) {
                return member.family();
            }
        }
        return 0;
    }

    /// Returns whether the operator is an equality by which either side could also be grouped.
    static boolean isTransitive(int operator) {
        return equalityFamily(operator) != 0
                || (isEquality(operator) && !CollatedOperators.isDeterministic(operator));
    }

    /// Returns the equality operator whose two inputs both have this operator's left, or right,
    /// type.
    static int sameType(int equality, boolean isLeft) {
        var operator = BuiltInOperators.get(equality);
        int type = isLeft ? operator.left() : operator.right();
        int same = operator(equalityFamily(equality), type, type, EQUAL);
        return same == 0 ? equality : same;
    }

    /// Returns the call with the opposite result, or null.
    static Expr.@Nullable OperatorCall negator(Expr.OperatorCall call) {
        var operator = BuiltInOperators.of(call.operator());
        return operator == null ? null : replaced(call, operator.negator(), call.arguments());
    }

    /// Returns the same comparison with swapped operands, or null.
    static Expr.@Nullable OperatorCall commuted(Expr.OperatorCall call) {
        var operator = BuiltInOperators.of(call.operator());
        return operator == null
                ? null
                : replaced(call, operator.commutator(), call.arguments().reversed());
    }

    private static Expr.@Nullable OperatorCall replaced(
            Expr.OperatorCall call, int oid, List<Expr> arguments) {
        var operator = BuiltInOperators.of(oid);
        return operator == null
                ? null
                : new Expr.OperatorCall(
                        call.kind(), oid, operator.function(), call.type(), arguments, 0);
    }
}
