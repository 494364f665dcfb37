package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.ObjectStmt.CreateAggregateStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateCastStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateOperatorStmt;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameter;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameterMode;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import java.util.ArrayList;

/// Parses CREATE AGGREGATE, CREATE OPERATOR and CREATE CAST, each starting at its second keyword.
final class OperatorParser {

    private OperatorParser() {}

    static Statement aggregate(Tokens t, boolean isReplacing) {
        t.expect(AGGREGATE);
        var name = NameParser.function(t);
        if (t.peek(2) == EQUALS) {
            return new CreateAggregateStmt(isReplacing, name, null, DefinitionParser.list(t));
        }
        t.expect(LPAREN);
        var parameters = new ArrayList<FunctionParameter>();
        if (!t.accept(STAR)) {
            if (!t.is(ORDER)) {
                parameters.addAll(t.list(() -> parameter(t)));
            }
            if (t.is(ORDER)) {
                throw Tokens.unsupported(
                        "a user-defined ordered-set aggregate is not supported", t.location());
            }
        }
        t.expect(RPAREN);
        return new CreateAggregateStmt(isReplacing, name, parameters, DefinitionParser.list(t));
    }

    private static FunctionParameter parameter(Tokens t) {
        int location = t.location();
        var parameter = RoutineParser.parameter(t, false);
        if (parameter.mode() == FunctionParameterMode.OUT
                || parameter.mode() == FunctionParameterMode.INOUT) {
            throw Tokens.unsupported("aggregates cannot have output arguments", location);
        }
        return parameter;
    }

    static Statement operator(Tokens t) {
        t.expect(OPERATOR);
        return new CreateOperatorStmt(NameParser.operator(t), DefinitionParser.list(t));
    }

    static Statement cast(Tokens t) {
        t.expect(CAST);
        var types = ObjectParser.name(t, ObjectType.CAST);
        ObjectWithArgs function = null;
        var method = CastMethod.FUNCTION;
        if (t.accept(WITHOUT)) {
            t.expect(FUNCTION);
            method = CastMethod.BINARY;
        } else if (t.accept(WITH, INOUT)) {
            method = CastMethod.INOUT;
        } else {
            t.expect(WITH, FUNCTION);
            function = ObjectParser.function(t);
        }
        var context = CastContext.EXPLICIT;
        if (t.accept(AS)) {
            context =
                    switch (t.value()) {
                        case "implicit" -> CastContext.IMPLICIT;
                        case "assignment" -> CastContext.ASSIGNMENT;
                        default -> throw t.syntaxError();
                    };
            t.skip();
        }
        return new CreateCastStmt(types, function, method, context);
    }
}
