package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.ast.TableRef.JoinExpr;
import dev.mainstay.sql.ast.TableRef.JoinType;
import dev.mainstay.sql.ast.TableRef.RangeFunction;
import dev.mainstay.sql.ast.TableRef.RangeSubselect;
import dev.mainstay.sql.ast.TableRef.RangeTableSample;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableRef.RowsFromItem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the items of FROM: tables, subqueries, functions and joins.
final class FromParser {

    private FromParser() {}

    /// Parses a comma-separated list of items.
    static List<TableRef> list(Tokens t) {
        var first = read(t);
        if (!t.is(COMMA)) {
            return List.of(first);
        }
        var list = new ArrayList<TableRef>();
        list.add(first);
        while (t.accept(COMMA)) {
            list.add(read(t));
        }
        return list;
    }

    /// Parses one item with all its joins.
    static TableRef read(Tokens t) {
        t.enter();
        var item = joins(t, item(t));
        t.leave();
        return item;
    }

    private static TableRef joins(Tokens t, TableRef first) {
        var left = first;
        while (isJoin(t.peek())) {
            left = join(t, left);
        }
        return left;
    }

    private static boolean isJoin(Token token) {
        return switch (token) {
            case JOIN, CROSS, NATURAL, INNER, LEFT, RIGHT, FULL -> true;
            default -> false;
        };
    }

    private static JoinExpr join(Tokens t, TableRef left) {
        if (t.accept(CROSS)) {
            t.expect(JOIN);
            return join(JoinType.INNER, false, left, item(t), null);
        }
        var isNatural = t.accept(NATURAL);
        var type =
                switch (t.peek()) {
                    case LEFT -> JoinType.LEFT;
                    case RIGHT -> JoinType.RIGHT;
                    case FULL -> JoinType.FULL;
                    default -> JoinType.INNER;
                };
        if (!t.is(JOIN)) {
            if (!isJoin(t.peek()) || t.is(CROSS) || t.is(NATURAL)) {
                throw t.syntaxError();
            }
            t.skip();
            if (type != JoinType.INNER) {
                t.accept(OUTER);
            }
        }
        t.expect(JOIN);
        var right = item(t);
        if (isNatural) {
            return join(type, true, left, right, null);
        }
        // Until the condition appears, further joins belong to the right operand.
        right = joins(t, right);
        if (t.accept(ON)) {
            return join(type, false, left, right, ExpressionParser.any(t));
        }
        t.expect(USING);
        var columns = NameParser.inParentheses(t);
        var alias = t.accept(AS) ? new Alias(NameParser.column(t), List.of()) : null;
        return new JoinExpr(type, false, left, right, columns, alias, null, null);
    }

    private static JoinExpr join(
            JoinType type,
            boolean isNatural,
            TableRef left,
            TableRef right,
            @Nullable Expression condition) {
        return new JoinExpr(type, isNatural, left, right, List.of(), null, condition, null);
    }

    /// Parses a table, a function, or a subquery or join in parentheses.
    private static TableRef item(Tokens t) {
        if (t.is(LPAREN)) {
            return parentheses(t);
        }
        if (t.is(LATERAL)) {
            t.skip();
            if (t.is(LPAREN)) {
                return new RangeSubselect(true, SelectParser.inParentheses(t), alias(t));
            }
            return t.is(XMLTABLE) ? UnsupportedParser.xmlTable(t) : function(t, true);
        }
        if (t.is(XMLTABLE, LPAREN)) {
            return UnsupportedParser.xmlTable(t);
        }
        if (isFunction(t)) {
            return function(t, false);
        }
        if (!t.peek().isColumnName() && t.peek().isTypeName()) {
            // This keyword can only name a function, so the error is at the next token.
            t.skip();
            throw t.syntaxError();
        }
        var relation = relation(t);
        var point = asOf(t);
        var alias = alias(t);
        point = point == null ? asOf(t) : point;
        var table = relation.withAlias(alias);
        if (point != null) {
            return new TableRef.RangeTableAsOf(table, point);
        }
        return t.is(TABLESAMPLE) ? sample(t, table) : table;
    }

    /// Parses FOR SYSTEM_TIME AS OF if it follows. Any other FOR begins a locking clause or a loop.
    private static @Nullable Expression asOf(Tokens t) {
        if (!t.is(FOR, IDENT) || !t.value(1).equals("system_time")) {
            return null;
        }
        t.skip(2);
        t.expect(AS, OF);
        return ExpressionParser.any(t);
    }

    private static boolean isFunction(Tokens t) {
        if (t.is(ROWS, FROM)) {
            return true;
        }
        if (t.peek(1) == LPAREN) {
            return !t.is(ONLY);
        }
        if (t.peek(1) != DOT) {
            return SpecialFormParser.isValue(t.peek()) || t.is(COLLATION, FOR);
        }
        var i = t.index();
        while (t.kind(i + 1) == DOT) {
            i += 2;
        }
        return t.kind(i + 1) == LPAREN;
    }

    /// Parses a subquery or a join in parentheses.
    private static TableRef parentheses(Tokens t) {
        if (SelectParser.isStart(t.peek(1))) {
            return new RangeSubselect(false, SelectParser.inParentheses(t), alias(t));
        }
        if (t.peek(1) != LPAREN || !SelectParser.isQueryAfterParentheses(t)) {
            return joined(t);
        }
        return isQuery(t)
                ? new RangeSubselect(false, SelectParser.inParentheses(t), alias(t))
                : joined(t);
    }

    /// Returns true if the nested parentheses at the current token hold one query, and not a join
    /// that begins with a subquery.
    private static boolean isQuery(Tokens t) {
        var i = t.index();
        while (t.kind(i + 1) == LPAREN) {
            i++;
        }
        var open = i - t.index();
        i = close(t, i + 1) + 1;
        for (; open > 0 && (t.kind(i) == RPAREN || SelectParser.isContinued(t.kind(i))); open--) {
            i = close(t, i);
            i += t.kind(i) == EOF ? 0 : 1;
        }
        return open == 0;
    }

    /// Returns the index of the token that closes the parenthesis open at `from`.
    private static int close(Tokens t, int from) {
        var depth = 1;
        var i = from;
        while (t.kind(i) != EOF) {
            depth += t.kind(i) == LPAREN ? 1 : t.kind(i) == RPAREN ? -1 : 0;
            if (depth == 0) {
                return i;
            }
            i++;
        }
        return i;
    }

    private static TableRef joined(Tokens t) {
        t.expect(LPAREN);
        t.enter();
        var first = item(t);
        if (!isJoin(t.peek()) && !(first instanceof JoinExpr)) {
            throw t.syntaxError();
        }
        var inner = joins(t, first);
        t.leave();
        t.expect(RPAREN);
        var alias = alias(t);
        if (alias == null || !(inner instanceof JoinExpr join)) {
            return inner;
        }
        return join.withAlias(alias);
    }

    /// Parses a table name with an optional ONLY or `*`: the grammar's `relation_expr`.
    static RangeVar relation(Tokens t) {
        if (t.accept(ONLY)) {
            var isWrapped = t.accept(LPAREN);
            var table = NameParser.relation(t);
            if (isWrapped) {
                t.expect(RPAREN);
            }
            return table.withInh(false).withAlias(null);
        }
        var table = NameParser.relation(t);
        t.accept(STAR);
        return table;
    }

    static @Nullable Alias alias(Tokens t) {
        if (!t.accept(AS) && !t.peek().isColumnName()) {
            return null;
        }
        return alias(t, NameParser.column(t));
    }

    private static Alias alias(Tokens t, String name) {
        var columns = NameParser.optionalColumns(t);
        return columns.isEmpty() || !t.is(AS, LPAREN) || !t.accept(AS)
                ? new Alias(name, columns)
                : new Alias(name, columns, NameParser.inParentheses(t));
    }

    private static TableRef sample(Tokens t, RangeVar table) {
        var location = t.location();
        t.skip();
        var method = NameParser.function(t);
        t.expect(LPAREN);
        var args = ExpressionParser.list(t);
        t.expect(RPAREN);
        Expression seed = null;
        if (t.accept(REPEATABLE)) {
            seed = ExpressionParser.inParentheses(t);
        }
        return new RangeTableSample(table, method, args, seed, location);
    }

    private static TableRef function(Tokens t, boolean isLateral) {
        if (JsonTableParser.isStart(t)) {
            return JsonTableParser.read(t, isLateral);
        }
        var functions = new ArrayList<RowsFromItem>();
        var isRowsFrom = t.is(ROWS, FROM);
        if (isRowsFrom) {
            t.skip(2);
            t.expect(LPAREN);
            do {
                var call = call(t);
                var columns = t.accept(AS) ? columns(t) : List.<ColumnDef>of();
                functions.add(new RowsFromItem(call, columns));
            } while (t.accept(COMMA));
            t.expect(RPAREN);
        } else {
            functions.add(new RowsFromItem(call(t), List.of()));
        }
        var hasOrdinality = t.accept(WITH, ORDINALITY);
        Alias alias = null;
        List<ColumnDef> columns = List.of();
        var hasAs = t.accept(AS);
        if (hasAs && t.is(LPAREN)) {
            columns = columns(t);
        } else if (hasAs || t.peek().isColumnName()) {
            var name = NameParser.column(t);
            if (t.is(LPAREN) && t.peek(2) != COMMA && t.peek(2) != RPAREN) {
                columns = columns(t);
                alias = new Alias(name, List.of());
            } else {
                alias = alias(t, name);
            }
        }
        return new RangeFunction(isLateral, hasOrdinality, isRowsFrom, functions, alias, columns);
    }

    /// Parses a call without WITHIN GROUP, FILTER or OVER.
    static Expression call(Tokens t) {
        var location = t.location();
        var json = SqlJsonParser.call(t, false);
        var special = json != null ? json : SpecialFormParser.read(t);
        return special != null
                ? special
                : FunctionCallParser.application(t, NameParser.function(t), location);
    }

    private static List<ColumnDef> columns(Tokens t) {
        return t.inParentheses(() -> DefinitionParser.plainColumn(t));
    }
}
