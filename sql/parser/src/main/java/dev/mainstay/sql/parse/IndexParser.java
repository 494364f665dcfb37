package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.TableElement.IndexElem;
import dev.mainstay.sql.ast.TableStmt.IndexStmt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE INDEX, and index elements in other statements.
final class IndexParser {

    private IndexParser() {}

    /// Parses CREATE INDEX, starting at UNIQUE or INDEX.
    static IndexStmt create(Tokens t) {
        var isUnique = t.accept(UNIQUE);
        t.expect(INDEX);
        var isConcurrent = t.accept(CONCURRENTLY);
        var ifNotExists = NameParser.ifNotExists(t);
        var name = ifNotExists || !t.is(ON) ? NameParser.column(t) : null;
        t.expect(ON);
        var table = FromParser.relation(t);
        var method = DefinitionParser.name(t, USING);
        var elements = elements(t);
        List<IndexElem> including = t.accept(INCLUDE) ? elements(t) : List.of();
        var isNotDistinct = ConstraintParser.nullsNotDistinct(t);
        var options = t.accept(WITH) ? DefinitionParser.storage(t) : List.<DefElem>of();
        DefinitionParser.skipTablespace(t);
        return new IndexStmt(
                name,
                table,
                method == null ? "btree" : method,
                elements,
                including,
                options,
                t.accept(WHERE) ? ExpressionParser.any(t) : null,
                isUnique,
                isNotDistinct,
                isConcurrent,
                ifNotExists);
    }

    static List<IndexElem> elements(Tokens t) {
        return t.inParentheses(() -> element(t));
    }

    /// A column or an expression in an index or a partition key.
    record Key(@Nullable String name, @Nullable Expression expr) {}

    static Key key(Tokens t) {
        if (t.accept(LPAREN)) {
            var expression = ExpressionParser.any(t);
            t.expect(RPAREN);
            return new Key(null, expression);
        }
        var isCall = t.peek(1) == LPAREN || t.peek(1) == DOT || SpecialFormParser.isValue(t.peek());
        return isCall ? new Key(null, FromParser.call(t)) : new Key(NameParser.column(t), null);
    }

    static IndexElem element(Tokens t) {
        var key = key(t);
        var collation = t.accept(COLLATE) ? NameParser.any(t) : List.<String>of();
        List<String> operators = List.of();
        List<DefElem> options = List.of();
        if (t.peek().isColumnName() && !t.is(NULLS)) {
            operators = NameParser.any(t);
            options = t.is(LPAREN) ? DefinitionParser.storage(t) : options;
        }
        return new IndexElem(
                key.name,
                key.expr,
                collation,
                operators,
                options,
                SelectParser.direction(t),
                SelectParser.nulls(t));
    }
}
