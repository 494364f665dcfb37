package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Expressions that are equal in every result row: from `a.x = b.y AND b.y = 5` follows `a.x = 5`,
/// and `a.x = b.y AND a.x = c.z` lets b join with c. PostgreSQL's `EquivalenceClass`.
final class EquivalenceClass {

    final int family;

    /// The region of the [JoinGraph] in which the equalities hold. They do not hold above an outer
    /// join that can null their tables.
    final int region;

    final List<Member> members = new ArrayList<>();
    private final Set<Integer> types = new HashSet<>();
    private @Nullable Member constant;

    /// @param type the operator's input type for this member
    record Member(Expr expression, int type, long tables) {}

    EquivalenceClass(int family, int region) {
        this.family = family;
        this.region = region;
    }

    void add(Member member) {
        members.add(member);
        types.add(member.type());
        if (member.tables() == 0
                && (constant == null || (isLiteral(member) && !isLiteral(constant)))) {
            constant = member;
        }
    }

    /// Returns a member that references no table, or null.
    @Nullable Member constant() {
        return constant;
    }

    Expr equal(Member a, Member b) {
        int oid = OperatorFamilies.operator(family, a.type(), b.type(), OperatorFamilies.EQUAL);
        return new Expr.OperatorCall(
                OperatorForm.PLAIN,
                oid,
                BuiltInOperators.get(oid).function(),
                Oids.BOOL,
                List.of(a.expression(), b.expression()),
                0);
    }

    /// Returns whether the family has equality operators between this type and the types of all
    /// members.
    boolean accepts(int type) {
        for (int own : types) {
            if (OperatorFamilies.operator(family, type, own, OperatorFamilies.EQUAL) == 0
                    || OperatorFamilies.operator(family, own, type, OperatorFamilies.EQUAL) == 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns the equalities that a join of these sides must check: one between the sides, and one
    /// more for each member that references both.
    List<Expr> between(long a, long b) {
        var conditions = new ArrayList<Expr>();
        Member left = null;
        Member right = null;
        var whole = new ArrayList<Member>();
        for (var member : members) {
            if (member.tables() == 0) {
                return List.of();
            }
            if (TableSets.contains(a, member.tables())) {
                left = left == null || isColumn(member, left) ? member : left;
            } else if (TableSets.contains(b, member.tables())) {
                right = right == null || isColumn(member, right) ? member : right;
            } else if (TableSets.contains(a | b, member.tables())) {
                whole.add(member);
            }
        }
        if (left != null && right != null) {
            conditions.add(equal(left, right));
        }
        var known = left == null ? right : left;
        for (var member : whole) {
            if (known != null) {
                conditions.add(equal(known, member));
            }
            known = member;
        }
        return conditions;
    }

    private static boolean isColumn(Member member, Member than) {
        return member.expression() instanceof Expr.Var && !(than.expression() instanceof Expr.Var);
    }

    private static boolean isLiteral(Member member) {
        return member.expression() instanceof Expr.Const;
    }
}
