package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep.Block;
import dev.mainstay.sql.ast.BlockStep.Declaration;
import dev.mainstay.sql.ast.BlockStep.Handler;
import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.SqlException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses PL/pgSQL blocks with their declarations and exception handlers.
final class BlockParser {

    private static final TypeName REFCURSOR =
            new TypeName(List.of("pg_catalog", "refcursor"), false, false, List.of(), List.of(), 0);

    private final Tokens t;
    private final BlockTokens text;
    private final BlockStepParser steps;
    private @Nullable VariableConflict conflict;

    private BlockParser(Tokens t, String text) {
        this.t = t;
        this.text = new BlockTokens(t, text);
        this.steps = new BlockStepParser(this.text, this);
    }

    /// Parses the whole body of a routine.
    static Block read(Tokens t, String text) {
        var blocks = new BlockParser(t, text);
        while (blocks.text.isSign("#")) {
            blocks.option();
        }
        var block = blocks.block(blocks.label());
        t.accept(SEMICOLON);
        return block;
    }

    /// Parses a compiler option. Only `#variable_conflict` has an effect.
    private void option() {
        int location = t.location() + 1;
        t.skip();
        var option = t.take();
        conflict =
                switch (option + " " + t.take()) {
                    case "variable_conflict error" -> VariableConflict.ERROR;
                    case "variable_conflict use_variable" -> VariableConflict.VARIABLE;
                    case "variable_conflict use_column" -> VariableConflict.COLUMN;
                    case "option dump", "print_strict_params off" -> conflict;
                    default ->
                            throw SqlException.unsupported("#" + option + " in PL/pgSQL")
                                    .at(location);
                };
    }

    /// Parses `<<name>>`. Returns null if there is no label.
    @Nullable String label() {
        if (!text.isSign("<<")) {
            return null;
        }
        t.skip();
        var name = text.name();
        if (!text.isSign(">>")) {
            throw t.syntaxError();
        }
        t.skip();
        return name;
    }

    boolean isBlock() {
        return t.is(BEGIN) || text.isWord("declare");
    }

    Block block(@Nullable String label) {
        t.enter();
        var declarations = new ArrayList<Declaration>();
        while (text.acceptWord("declare")) {
            while (!t.is(BEGIN) && !text.isWord("declare")) {
                declarations.add(declaration());
            }
        }
        int line = text.line();
        t.expect(BEGIN);
        var body = steps.list();
        var handlers = new ArrayList<Handler>();
        if (text.acceptWord("exception")) {
            do {
                handlers.add(handler());
            } while (t.is(WHEN));
        }
        t.expect(END);
        endLabel(label);
        t.leave();
        return new Block(conflict, label, declarations, body, handlers, line);
    }

    /// Parses the optional label after END, which must match the opening label.
    void endLabel(@Nullable String label) {
        if (!t.is(SEMICOLON) && !t.is(EOF)) {
            int location = t.location();
            var again = text.name();
            if (!again.equals(label)) {
                throw Tokens.error(
                        label == null
                                ? "end label \"" + again + "\" specified for unlabeled block"
                                : "end label \"%s\" differs from block's label \"%s\""
                                        .formatted(again, label),
                        location);
            }
        }
    }

    private Handler handler() {
        t.expect(WHEN);
        var conditions = new ArrayList<String>();
        do {
            conditions.add(text.acceptWord("sqlstate") ? t.expect(SCONST) : text.name());
        } while (t.accept(OR));
        t.expect(THEN);
        return new Handler(conditions, steps.list());
    }

    private Declaration declaration() {
        int line = text.line();
        var name = text.name();
        if (text.acceptWord("alias")) {
            t.expect(FOR);
            var other = t.is(PARAM) ? "$" + t.take() : text.target();
            t.expect(SEMICOLON);
            return new Declaration(name, null, false, false, other, null, List.of(), line);
        }
        boolean isScroll = t.is(NO) || text.isWord("scroll");
        if (isScroll || text.isWord("cursor")) {
            var cursor = new BlockCursorParser(text, steps).declaration();
            return new Declaration(name, REFCURSOR, false, false, null, cursor, List.of(), line);
        }
        boolean isConstant = text.acceptWord("constant");
        int from = t.index();
        var type = type();
        if (t.accept(PERCENT)) {
            text.expectWord("rowtype");
            var bounds = bounds();
            if (type != null && !bounds.isEmpty()) {
                type = new TypeName(type.names(), false, false, List.of(), bounds, type.location());
            }
        } else if (type == null) {
            t.rewind(from);
            type = TypeNameParser.ofFunction(t);
        }
        var collation = t.accept(COLLATE) ? NameParser.any(t) : List.<String>of();
        boolean isNotNull = t.accept(NOT, NULL);
        boolean hasValue = t.accept(DEFAULT) || t.accept(COLON_EQUALS) || t.accept(EQUALS);
        var value = hasValue ? text.until() : null;
        t.expect(SEMICOLON);
        return new Declaration(name, type, isConstant, isNotNull, value, null, collation, line);
    }

    /// Parses `name%TYPE`, or the name before `%ROWTYPE`. Returns null for all other types.
    private @Nullable TypeName type() {
        int location = t.location();
        if (!t.peek().isTypeName()) {
            return null;
        }
        var names = new ArrayList<>(List.of(t.take()));
        while (t.accept(DOT)) {
            names.add(text.name());
        }
        if (t.accept(PERCENT, TYPE)) {
            return new TypeName(names, false, true, List.of(), bounds(), location);
        }
        return t.is(PERCENT)
                ? new TypeName(names, false, false, List.of(), List.of(), location)
                : null;
    }

    private List<Integer> bounds() {
        boolean isArray = t.accept(ARRAY);
        while (t.accept(LBRACKET)) {
            t.accept(ICONST);
            t.expect(RBRACKET);
            isArray = true;
        }
        return isArray ? List.of(-1) : List.of();
    }
}
