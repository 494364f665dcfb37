package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant.NullValue;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.PreparableStmt.LimitOption;
import dev.mainstay.sql.ast.PreparableStmt.LockingClause;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.PreparableStmt.WithClause;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the clauses that apply to a whole query: ORDER BY, LIMIT, OFFSET, FETCH and FOR UPDATE.
/// It also attaches WITH.
final class SelectOptionParser {

    private record Limit(
            @Nullable Expression offset, @Nullable Expression count, LimitOption option) {
        static final Limit NONE = new Limit(null, null, LimitOption.DEFAULT);

        boolean isGiven() {
            return offset != null || option != LimitOption.DEFAULT;
        }
    }

    private SelectOptionParser() {}

    /// Parses the clauses after a query, and returns the query with them.
    static SelectStmt read(Tokens t, SelectStmt select) {
        var order = t.is(ORDER) ? SelectParser.orderBy(t) : List.<SortBy>of();
        var locking = t.is(FOR) ? locking(t) : List.<LockingClause>of();
        var limit = t.is(LIMIT) || t.is(OFFSET) || t.is(FETCH) ? limit(t) : Limit.NONE;
        if (locking.isEmpty() && t.is(FOR) && limit.isGiven()) {
            locking = locking(t);
        }
        if (order.isEmpty() && locking.isEmpty() && !limit.isGiven()) {
            return select;
        }
        return add(select, order, limit, locking);
    }

    private static SelectStmt add(
            SelectStmt select, List<SortBy> order, Limit limit, List<LockingClause> locking) {
        refuseSecond("ORDER BY", !order.isEmpty() && !select.sortClause().isEmpty(), order);
        refuseSecond("OFFSET", select.limitOffset() != null, limit.offset);
        refuseSecond("LIMIT", select.limitCount() != null, limit.count);
        if (limit.option != LimitOption.DEFAULT && select.limitOption() != LimitOption.DEFAULT) {
            throw Tokens.error("multiple limit options not allowed", -1);
        }
        var locks = new ArrayList<>(select.lockingClause());
        locks.addAll(locking);
        var sorting = order.isEmpty() ? select.sortClause() : order;
        if (limit.option == LimitOption.WITH_TIES) {
            checkTies(sorting, locks);
        }
        return copy(
                select,
                sorting,
                limit.offset == null ? select.limitOffset() : limit.offset,
                limit.count == null ? select.limitCount() : limit.count,
                limit.option == LimitOption.DEFAULT ? select.limitOption() : limit.option,
                locks,
                select.withClause());
    }

    private static void checkTies(List<SortBy> order, List<LockingClause> locks) {
        if (order.isEmpty()) {
            throw Tokens.error("WITH TIES cannot be specified without ORDER BY clause", -1);
        }
        for (var lock : locks) {
            if (lock.waitPolicy() == LockWaitPolicy.SKIP_LOCKED) {
                throw Tokens.error("SKIP LOCKED and WITH TIES options cannot be used together", -1);
            }
        }
    }

    private static void refuseSecond(String what, boolean isSecond, List<SortBy> order) {
        if (isSecond) {
            refuseSecond(what, true, order.getFirst().node());
        }
    }

    private static void refuseSecond(String what, boolean isSecond, @Nullable Expression clause) {
        if (isSecond && clause != null) {
            throw Tokens.error(
                    "multiple " + what + " clauses not allowed", ExpressionLocations.start(clause));
        }
    }

    /// Returns the query with a WITH clause.
    static SelectStmt add(SelectStmt select, WithClause with) {
        if (select.withClause() != null) {
            throw Tokens.error("multiple WITH clauses not allowed", with.location());
        }
        return copy(
                select,
                select.sortClause(),
                select.limitOffset(),
                select.limitCount(),
                select.limitOption(),
                select.lockingClause(),
                with);
    }

    private static SelectStmt copy(
            SelectStmt s,
            List<SortBy> order,
            @Nullable Expression offset,
            @Nullable Expression count,
            LimitOption option,
            List<LockingClause> locking,
            @Nullable WithClause with) {
        return s.with()
                .sortClause(order)
                .limitOffset(offset)
                .limitCount(count)
                .limitOption(option)
                .lockingClause(locking)
                .withClause(with)
                .build();
    }

    private static Limit limit(Tokens t) {
        var offset = t.is(OFFSET) ? offset(t) : null;
        var location = t.location();
        var option = LimitOption.DEFAULT;
        Expression count = null;
        if (t.accept(LIMIT)) {
            option = LimitOption.COUNT;
            count =
                    t.is(ALL)
                            ? new AConst(new NullValue(), location(t, ALL))
                            : ExpressionParser.any(t);
            if (t.is(COMMA)) {
                throw Tokens.error("LIMIT #,# syntax is not supported", location)
                        .withHint("Use separate LIMIT and OFFSET clauses.");
            }
        } else if (t.accept(FETCH)) {
            count = fetched(t, location);
            option = t.accept(ONLY) ? LimitOption.COUNT : ties(t);
        }
        if (offset == null && t.is(OFFSET)) {
            offset = offset(t);
        }
        return new Limit(offset, count, option);
    }

    private static LimitOption ties(Tokens t) {
        t.expect(WITH, TIES);
        return LimitOption.WITH_TIES;
    }

    private static int location(Tokens t, Token word) {
        var location = t.location();
        t.expect(word);
        return location;
    }

    private static Expression offset(Tokens t) {
        t.skip();
        var offset = ExpressionParser.any(t);
        if (!t.accept(ROW)) {
            t.accept(ROWS);
        }
        return offset;
    }

    private static Expression fetched(Tokens t, int location) {
        if (!t.accept(FIRST)) {
            t.expect(NEXT);
        }
        Expression count;
        if ((t.is(ROW) && t.peek(1) != LPAREN) || t.is(ROWS)) {
            count = OperandParser.integer(1, -1);
        } else if (t.is(PLUS) || t.is(MINUS)) {
            var isNegative = t.take().equals("-");
            if (!t.is(ICONST) && !t.is(FCONST)) {
                throw t.syntaxError();
            }
            var value = OperandParser.read(t, true);
            count = isNegative ? ExpressionParser.negate(value, location) : value;
        } else {
            count = OperandParser.read(t, true);
        }
        if (!t.accept(ROW)) {
            t.expect(ROWS);
        }
        return count;
    }

    private static List<LockingClause> locking(Tokens t) {
        if (t.is(FOR, READ)) {
            t.skip(2);
            t.expect(ONLY);
            return List.of();
        }
        var list = new ArrayList<LockingClause>();
        while (t.accept(FOR)) {
            var strength = strength(t);
            var relations = t.accept(OF) ? NameParser.relations(t) : List.<RangeVar>of();
            var policy = LockWaitPolicy.BLOCK;
            if (t.accept(NOWAIT)) {
                policy = LockWaitPolicy.NOWAIT;
            } else if (t.accept(SKIP)) {
                t.expect(LOCKED);
                policy = LockWaitPolicy.SKIP_LOCKED;
            }
            list.add(new LockingClause(relations, strength, policy));
        }
        return list;
    }

    private static LockStrength strength(Tokens t) {
        if (t.accept(UPDATE)) {
            return LockStrength.UPDATE;
        }
        if (t.accept(SHARE)) {
            return LockStrength.SHARE;
        }
        if (t.accept(NO)) {
            t.expect(KEY, UPDATE);
            return LockStrength.NO_KEY_UPDATE;
        }
        t.expect(KEY, SHARE);
        return LockStrength.KEY_SHARE;
    }
}
