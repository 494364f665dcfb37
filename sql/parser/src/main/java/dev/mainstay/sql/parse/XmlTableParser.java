package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.RangeTableFunc;
import dev.mainstay.sql.ast.TableRef.RangeTableFuncCol;
import java.util.ArrayList;
import java.util.List;

/// Parses XMLTABLE in FROM.
final class XmlTableParser {

    private XmlTableParser() {}

    static TableRef read(Tokens t, boolean isLateral) {
        var location = t.location();
        t.expect(XMLTABLE, LPAREN);
        List<ResTarget> namespaces = List.of();
        if (t.accept(XMLNAMESPACES)) {
            t.expect(LPAREN);
            namespaces = namespaces(t);
            t.expect(RPAREN);
            t.expect(COMMA);
        }
        var row = OperandParser.read(t, true);
        var document = XmlFunctionParser.passing(t);
        t.expect(COLUMNS);
        var columns = new ArrayList<RangeTableFuncCol>();
        do {
            columns.add(column(t));
        } while (t.accept(COMMA));
        t.expect(RPAREN);
        return new RangeTableFunc(
                isLateral, document, row, namespaces, columns, FromParser.alias(t), location);
    }

    private static List<ResTarget> namespaces(Tokens t) {
        var list = new ArrayList<ResTarget>();
        do {
            var location = t.location();
            var isDefault = t.accept(DEFAULT);
            var uri = ExpressionParser.restricted(t);
            String name = null;
            if (!isDefault) {
                t.expect(AS);
                name = NameParser.label(t);
            }
            list.add(new ResTarget(name, List.of(), uri, location));
        } while (t.accept(COMMA));
        return list;
    }

    private static RangeTableFuncCol column(Tokens t) {
        var location = t.location();
        var name = NameParser.column(t);
        if (t.accept(FOR, ORDINALITY)) {
            return new RangeTableFuncCol(name, null, false, null, null, location);
        }
        var type = TypeNameParser.read(t);
        Expression path = null;
        Expression otherwise = null;
        var isNotNull = false;
        while (true) {
            if (t.accept(DEFAULT)) {
                otherwise = ExpressionParser.restricted(t);
            } else if (t.accept(NOT, NULL)) {
                isNotNull = true;
            } else if (!t.accept(NULL)) {
                if (!t.is(IDENT) || !t.value().equals("path")) {
                    break;
                }
                t.skip();
                path = ExpressionParser.restricted(t);
            }
        }
        return new RangeTableFuncCol(name, type, isNotNull, path, otherwise, location);
    }
}
