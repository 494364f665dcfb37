package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt.AlterFunctionStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateFunctionStmt;
import dev.mainstay.sql.ast.ObjectStmt.DoStmt;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameter;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameterMode;
import dev.mainstay.sql.ast.ObjectStmt.ReturnStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE and ALTER of functions and procedures, and DO.
final class RoutineParser {

    private RoutineParser() {}

    /// Parses the CREATE statement, starting at FUNCTION or PROCEDURE.
    static CreateFunctionStmt create(Tokens t, boolean isReplacing) {
        var isProcedure = t.is(PROCEDURE);
        t.skip();
        var name = NameParser.function(t);
        var parameters = parameters(t, true);
        TypeName result = null;
        if (!isProcedure && t.is(RETURNS) && t.peek(1) != NULL) {
            t.skip();
            if (t.is(TABLE, LPAREN)) {
                result = table(t, parameters);
            } else {
                result = TypeNameParser.ofFunction(t);
            }
        }
        var options = new ArrayList<DefElem>();
        for (var option = option(t, true); option != null; option = option(t, true)) {
            options.add(option);
        }
        return new CreateFunctionStmt(
                isProcedure, isReplacing, name, parameters, result, options, body(t));
    }

    /// Parses `TABLE (name type, …)`: adds the columns to `parameters`, and returns the result
    /// type.
    private static TypeName table(Tokens t, List<FunctionParameter> parameters) {
        var location = t.location();
        t.skip(2);
        for (var parameter : parameters) {
            switch (parameter.mode()) {
                case DEFAULT, IN, VARIADIC -> {}
                case OUT, INOUT, TABLE ->
                        throw Tokens.error(
                                "OUT and INOUT arguments aren't allowed in TABLE functions", -1);
            }
        }
        var columns = new ArrayList<FunctionParameter>();
        do {
            var name = NameParser.typeOrFunction(t);
            var type = TypeNameParser.ofFunction(t);
            columns.add(new FunctionParameter(name, type, FunctionParameterMode.TABLE, null));
        } while (t.accept(COMMA));
        t.expect(RPAREN);
        parameters.addAll(columns);
        if (columns.size() > 1) {
            return new TypeName(
                    List.of("pg_catalog", "record"), true, false, List.of(), List.of(), location);
        }
        var type = columns.getFirst().argType();
        return new TypeName(
                type.names(), true, type.pctType(), type.typmods(), type.arrayBounds(), location);
    }

    private static @Nullable List<Statement> body(Tokens t) {
        if (t.is(RETURN)) {
            return List.of(returned(t));
        }
        if (!t.is(BEGIN) || t.peek(1) != ATOMIC) {
            return null;
        }
        t.skip(2);
        var statements = new ArrayList<Statement>();
        while (!t.is(END)) {
            if (!t.accept(SEMICOLON)) {
                statements.add(t.is(RETURN) ? returned(t) : StatementParser.read(t));
                t.expect(SEMICOLON);
            }
        }
        t.skip();
        return statements;
    }

    private static ReturnStmt returned(Tokens t) {
        t.skip();
        return new ReturnStmt(ExpressionParser.any(t));
    }

    /// Parses a parenthesized parameter list.
    static List<FunctionParameter> parameters(Tokens t, boolean hasDefaults) {
        t.expect(LPAREN);
        var parameters = new ArrayList<FunctionParameter>();
        if (!t.accept(RPAREN)) {
            parameters.addAll(t.list(() -> parameter(t, hasDefaults)));
            t.expect(RPAREN);
        }
        return parameters;
    }

    /// Parses `[mode] [name] type [default]`. The mode may also follow the name.
    static FunctionParameter parameter(Tokens t, boolean hasDefaults) {
        var mode = mode(t);
        String name = null;
        if (isName(t)) {
            name = t.take();
            if (mode == FunctionParameterMode.DEFAULT) {
                mode = mode(t);
            }
        }
        var type = TypeNameParser.ofFunction(t);
        var hasDefault = hasDefaults && (t.accept(DEFAULT) || t.accept(EQUALS));
        return new FunctionParameter(name, type, mode, hasDefault ? ExpressionParser.any(t) : null);
    }

    /// Returns true if the current token is a parameter's name, because a mode or a type follows
    /// it.
    private static boolean isName(Tokens t) {
        if (!t.peek().isTypeName() || t.is(DOUBLE, PRECISION)) {
            return false;
        }
        var next = t.peek(1);
        return next == IN || next == VARIADIC || next.isColumnName() || next.isTypeName();
    }

    private static FunctionParameterMode mode(Tokens t) {
        if (t.accept(IN)) {
            return t.accept(OUT) ? FunctionParameterMode.INOUT : FunctionParameterMode.IN;
        }
        if (t.accept(OUT)) {
            return FunctionParameterMode.OUT;
        }
        if (t.accept(INOUT)) {
            return FunctionParameterMode.INOUT;
        }
        return t.accept(VARIADIC) ? FunctionParameterMode.VARIADIC : FunctionParameterMode.DEFAULT;
    }

    /// Parses the next option of a function, or returns null. Some options need `isNew`, for
    /// CREATE.
    private static @Nullable DefElem option(Tokens t, boolean isNew) {
        var location = t.location();
        return switch (t.peek()) {
            case AS -> {
                if (!isNew) {
                    yield null;
                }
                t.skip();
                var first = t.expect(SCONST);
                var parts = t.accept(COMMA) ? List.of(first, t.expect(SCONST)) : List.of(first);
                yield new DefElem(null, "as", new DefElem.Names(parts), location);
            }
            case LANGUAGE -> isNew ? language(t) : null;
            case TRANSFORM -> isNew ? transform(t) : null;
            case WINDOW -> isNew ? DefinitionParser.option(t.take(), true, location) : null;
            case CALLED -> {
                t.skip();
                t.expect(ON, NULL);
                t.expect(INPUT);
                yield DefinitionParser.option("strict", false, location);
            }
            case RETURNS -> {
                t.skip();
                t.expect(NULL, ON);
                t.expect(NULL, INPUT);
                yield DefinitionParser.option("strict", true, location);
            }
            case STRICT -> DefinitionParser.option(t.take(), true, location);
            case IMMUTABLE, STABLE, VOLATILE ->
                    DefinitionParser.option("volatility", t.take(), location);
            default -> furtherOption(t, location);
        };
    }

    private static @Nullable DefElem furtherOption(Tokens t, int location) {
        return switch (t.peek()) {
            case EXTERNAL, SECURITY -> {
                t.accept(EXTERNAL);
                t.expect(SECURITY);
                var isDefiner = t.accept(DEFINER);
                if (!isDefiner) {
                    t.expect(INVOKER);
                }
                yield DefinitionParser.option("security", isDefiner, location);
            }
            case LEAKPROOF -> DefinitionParser.option(t.take(), true, location);
            case NOT -> {
                t.skip();
                yield DefinitionParser.option(t.expect(LEAKPROOF), false, location);
            }
            case COST, ROWS ->
                    DefinitionParser.option(t.take(), DefinitionParser.number(t), location);
            case SUPPORT ->
                    new DefElem(null, t.take(), new DefElem.Names(NameParser.any(t)), location);
            case PARALLEL -> DefinitionParser.option(t.take(), NameParser.column(t), location);
            case SET, RESET -> new DefElem(null, "set", SettingParser.setOrReset(t), location);
            default -> null;
        };
    }

    private static DefElem language(Tokens t) {
        var location = t.location();
        t.skip();
        return DefinitionParser.option("language", SettingParser.wordOrString(t), location);
    }

    private static DefElem transform(Tokens t) {
        var location = t.location();
        do {
            t.skip();
            t.expect(FOR, TYPE);
            TypeNameParser.read(t);
        } while (t.is(COMMA));
        return DefinitionParser.option("transform", true, location);
    }

    /// Parses the ALTER statement, starting at the function's name.
    static Statement alter(Tokens t, ObjectType kind) {
        var function = ObjectParser.function(t);
        var statement = AlterParser.common(t, kind, function, false);
        if (statement != null) {
            return statement;
        }
        var actions = new ArrayList<DefElem>();
        for (var option = option(t, false); option != null; option = option(t, false)) {
            actions.add(option);
        }
        if (actions.isEmpty()) {
            throw t.syntaxError();
        }
        t.accept(RESTRICT);
        return new AlterFunctionStmt(kind, function, actions);
    }

    /// Parses DO.
    static DoStmt block(Tokens t) {
        t.expect(DO);
        var args = new ArrayList<DefElem>();
        do {
            var location = t.location();
            args.add(
                    t.is(LANGUAGE)
                            ? language(t)
                            : DefinitionParser.option("as", t.expect(SCONST), location));
        } while (t.is(LANGUAGE) || t.is(SCONST));
        return new DoStmt(args);
    }
}
