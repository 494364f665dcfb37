package dev.mainstay.sql.parse;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.error.SqlErrors;
import java.util.ArrayList;
import java.util.List;

/// Parses CREATE STATISTICS.
final class StatisticsParser {
    private StatisticsParser() {}

    /// Starts at STATISTICS.
    static ObjectStmt create(Tokens t) {
        t.expect(Token.STATISTICS);
        var ifNotExists = NameParser.ifNotExists(t);
        boolean isNamed = ifNotExists || !(t.is(Token.ON) || t.is(Token.LPAREN));
        var name = isNamed ? NameParser.any(t) : List.<String>of();
        var kinds = NameParser.optionalColumns(t);
        t.expect(Token.ON);
        var keys = new ArrayList<Expression>();
        do {
            var key = IndexParser.key(t);
            keys.add(
                    key.expr() != null
                            ? key.expr()
                            : new Expression.ColumnRef(
                                    List.of(String.valueOf(key.name())), false, -1));
        } while (t.accept(Token.COMMA));
        t.expect(Token.FROM);
        var relation = FromParser.relation(t);
        if (t.is(Token.COMMA) || t.is(Token.JOIN)) {
            throw SqlErrors.notSupported("only a single relation is allowed in CREATE STATISTICS");
        }
        return new ObjectStmt.CreateStatsStmt(name, kinds, keys, relation, ifNotExists);
    }
}
