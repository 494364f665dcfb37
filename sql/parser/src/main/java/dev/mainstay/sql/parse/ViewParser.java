package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.PreparableStmt.CommonTableExpr;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.PreparableStmt.WithClause;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.ViewCheckOption;
import dev.mainstay.sql.ast.TableStmt.ViewStmt;
import dev.mainstay.sql.kind.Persistence;
import java.util.ArrayList;
import java.util.List;

/// Parses CREATE VIEW.
final class ViewParser {

    private ViewParser() {}

    /// Parses the statement, starting at RECURSIVE or VIEW.
    static ViewStmt create(Tokens t, Persistence persistence, boolean isReplacing) {
        var isRecursive = t.accept(RECURSIVE);
        t.expect(VIEW);
        var view = NameParser.relation(t).withPersistence(persistence);
        var columns = isRecursive ? NameParser.inParentheses(t) : NameParser.optionalColumns(t);
        var options = t.accept(WITH) ? DefinitionParser.storage(t) : List.<DefElem>of();
        t.expect(AS);
        var query = SelectParser.read(t);
        var location = t.location();
        var check = checkOption(t);
        if (isRecursive) {
            if (check != ViewCheckOption.NONE) {
                throw Tokens.unsupported(
                        "WITH CHECK OPTION not supported on recursive views", location);
            }
            query = recursive(view.relname(), columns, query);
        }
        return new ViewStmt(view, columns, query, isReplacing, options, check);
    }

    private static ViewCheckOption checkOption(Tokens t) {
        if (!t.accept(WITH)) {
            return ViewCheckOption.NONE;
        }
        var isLocal = t.accept(LOCAL);
        if (!isLocal) {
            t.accept(CASCADED);
        }
        t.expect(CHECK, OPTION);
        return isLocal ? ViewCheckOption.LOCAL : ViewCheckOption.CASCADED;
    }

    /// `WITH RECURSIVE name (columns) AS (query) SELECT columns FROM name`
    private static SelectStmt recursive(String name, List<String> columns, SelectStmt query) {
        var table = new CommonTableExpr(name, columns, null, query, null, null, -1);
        var targets = new ArrayList<ResTarget>();
        for (var column : columns) {
            var value = new ColumnRef(List.of(column), false, -1);
            targets.add(new ResTarget(null, List.of(), value, -1));
        }
        var from = new RangeVar(null, null, name, true, Persistence.PERMANENT, null, -1);
        return SelectOptionParser.add(
                SelectParser.from(targets, from), new WithClause(List.of(table), true, -1));
    }
}
