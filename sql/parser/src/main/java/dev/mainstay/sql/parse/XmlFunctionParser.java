package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant.BooleanValue;
import dev.mainstay.sql.ast.Constant.NullValue;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.XmlExpr;
import dev.mainstay.sql.ast.Expression.XmlExprOp;
import dev.mainstay.sql.ast.Expression.XmlSerialize;
import dev.mainstay.sql.ast.ResTarget;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the SQL/XML functions, which have special syntax.
final class XmlFunctionParser {

    private XmlFunctionParser() {}

    static Expression read(Tokens t) {
        var location = t.location();
        var word = t.peek();
        t.skip(2);
        var form =
                switch (word) {
                    case XMLCONCAT ->
                            xml(
                                    XmlExprOp.XMLCONCAT,
                                    null,
                                    List.of(),
                                    ExpressionParser.list(t),
                                    location);
                    case XMLELEMENT -> element(t, location);
                    case XMLEXISTS -> {
                        var path = OperandParser.read(t, false);
                        yield FunctionCallParser.special(
                                "xmlexists", List.of(path, passing(t)), location);
                    }
                    case XMLFOREST ->
                            xml(XmlExprOp.XMLFOREST, null, attributes(t), List.of(), location);
                    case XMLPARSE -> parse(t, location);
                    case XMLPI -> instruction(t, location);
                    case XMLROOT -> root(t, location);
                    default -> serialize(t, location);
                };
        t.expect(RPAREN);
        return form;
    }

    private static XmlExpr xml(
            XmlExprOp op,
            @Nullable String name,
            List<ResTarget> named,
            List<Expression> args,
            int location) {
        return new XmlExpr(op, name, named, args, false, location);
    }

    private static Expression element(Tokens t, int location) {
        t.expect(NAME);
        var name = NameParser.label(t);
        List<ResTarget> named = List.of();
        List<Expression> args = List.of();
        if (t.accept(COMMA)) {
            if (t.is(XMLATTRIBUTES, LPAREN)) {
                t.skip(2);
                named = attributes(t);
                t.expect(RPAREN);
                args = t.accept(COMMA) ? ExpressionParser.list(t) : args;
            } else {
                args = ExpressionParser.list(t);
            }
        }
        return xml(XmlExprOp.XMLELEMENT, name, named, args, location);
    }

    /// Parses a comma-separated list of `value [AS name]`.
    static List<ResTarget> attributes(Tokens t) {
        var list = new ArrayList<ResTarget>();
        do {
            var location = t.location();
            var value = ExpressionParser.any(t);
            var name = t.accept(AS) ? NameParser.label(t) : null;
            list.add(new ResTarget(name, List.of(), value, location));
        } while (t.accept(COMMA));
        return list;
    }

    /// `PASSING [BY REF | BY VALUE] xml [BY REF | BY VALUE]`
    static Expression passing(Tokens t) {
        t.expect(PASSING);
        by(t);
        var value = OperandParser.read(t, false);
        by(t);
        return value;
    }

    private static void by(Tokens t) {
        if (t.accept(BY) && !t.accept(REF)) {
            t.expect(VALUE);
        }
    }

    private static boolean isDocument(Tokens t) {
        if (t.accept(DOCUMENT)) {
            return true;
        }
        t.expect(CONTENT);
        return false;
    }

    private static Expression parse(Tokens t, int location) {
        var isDocument = isDocument(t);
        var value = ExpressionParser.any(t);
        var isPreserved = t.is(PRESERVE);
        if (t.accept(STRIP) || t.accept(PRESERVE)) {
            t.expect(WHITESPACE);
        }
        var preserve = new AConst(new BooleanValue(isPreserved), -1);
        return new XmlExpr(
                XmlExprOp.XMLPARSE,
                null,
                List.of(),
                List.of(value, preserve),
                isDocument,
                location);
    }

    private static Expression instruction(Tokens t, int location) {
        t.expect(NAME);
        var name = NameParser.label(t);
        var args = t.accept(COMMA) ? List.of(ExpressionParser.any(t)) : List.<Expression>of();
        return xml(XmlExprOp.XMLPI, name, List.of(), args, location);
    }

    private static Expression root(Tokens t, int location) {
        var value = ExpressionParser.any(t);
        t.expect(COMMA);
        t.expect(VERSION);
        var version = t.is(NO, VALUE) ? none(t) : ExpressionParser.any(t);
        var standalone = 3;
        if (t.accept(COMMA)) {
            t.expect(STANDALONE);
            if (t.accept(YES)) {
                standalone = 0;
            } else {
                t.expect(NO);
                standalone = t.accept(VALUE) ? 2 : 1;
            }
        }
        return xml(
                XmlExprOp.XMLROOT,
                null,
                List.of(),
                List.of(value, version, OperandParser.integer(standalone, -1)),
                location);
    }

    private static Expression none(Tokens t) {
        t.skip(2);
        return new AConst(new NullValue(), -1);
    }

    private static Expression serialize(Tokens t, int location) {
        var isDocument = isDocument(t);
        var value = ExpressionParser.any(t);
        t.expect(AS);
        return new XmlSerialize(isDocument, value, TypeNameParser.simple(t), location);
    }
}
