package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant.BooleanValue;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.TypeCast;
import dev.mainstay.sql.ast.PreparableStmt.CommonTableExpr;
import dev.mainstay.sql.ast.PreparableStmt.CteCycleClause;
import dev.mainstay.sql.ast.PreparableStmt.CteSearchClause;
import dev.mainstay.sql.ast.PreparableStmt.WithClause;
import java.util.ArrayList;

/// Parses the WITH clause.
final class CteParser {

    private CteParser() {}

    static WithClause with(Tokens t) {
        var location = t.location();
        t.expect(WITH);
        var isRecursive = t.accept(RECURSIVE);
        var tables = new ArrayList<CommonTableExpr>();
        do {
            tables.add(table(t));
        } while (t.accept(COMMA));
        return new WithClause(tables, isRecursive, location);
    }

    private static CommonTableExpr table(Tokens t) {
        var location = t.location();
        var name = NameParser.column(t);
        var columns = NameParser.optionalColumns(t);
        t.expect(AS);
        var isMaterialized = t.is(MATERIALIZED) ? Boolean.TRUE : t.is(NOT) ? Boolean.FALSE : null;
        if (isMaterialized != null) {
            t.accept(NOT);
            t.expect(MATERIALIZED);
        }
        t.expect(LPAREN);
        t.enter();
        var query = StatementParser.preparable(t);
        t.leave();
        t.expect(RPAREN);
        return new CommonTableExpr(
                name,
                columns,
                isMaterialized,
                query,
                t.is(SEARCH) ? search(t) : null,
                t.is(CYCLE) ? cycle(t) : null,
                location);
    }

    private static CteSearchClause search(Tokens t) {
        var location = t.location();
        t.skip();
        var isBreadth = t.accept(BREADTH);
        if (!isBreadth) {
            t.expect(DEPTH);
        }
        t.expect(FIRST, BY);
        var columns = NameParser.list(t);
        t.expect(SET);
        return new CteSearchClause(columns, isBreadth, NameParser.column(t), location);
    }

    private static CteCycleClause cycle(Tokens t) {
        var location = t.location();
        t.skip();
        var columns = NameParser.list(t);
        t.expect(SET);
        var mark = NameParser.column(t);
        Expression value = new AConst(new BooleanValue(true), -1);
        Expression otherwise = new AConst(new BooleanValue(false), -1);
        if (t.accept(TO)) {
            value = literal(t);
            t.expect(DEFAULT);
            otherwise = literal(t);
        }
        t.expect(USING);
        return new CteCycleClause(columns, mark, value, otherwise, NameParser.column(t), location);
    }

    private static Expression literal(Tokens t) {
        var from = t.index();
        var value = OperandParser.read(t, true);
        var isTyped = value instanceof TypeCast(_, _, int location) && location < 0;
        if (value instanceof AConst || isTyped) {
            return value;
        }
        t.rewind(from);
        throw t.syntaxError();
    }
}
