package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.TableElement.ForeignKey;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import java.util.ArrayList;
import java.util.List;

/// Parses the REFERENCES clause of a foreign key.
final class ForeignKeyParser {

    /// The columns on one side of a foreign key.
    ///
    /// @param hasPeriod whether the last column is marked PERIOD
    record Columns(List<String> names, boolean hasPeriod) {
        static final Columns NONE = new Columns(List.of(), false);
    }

    private ForeignKeyParser() {}

    /// Parses `(a, b [, PERIOD c])`. PERIOD is no keyword here, and may name a column.
    static Columns columns(Tokens t) {
        t.expect(LPAREN);
        var names = new ArrayList<>(List.of(NameParser.column(t)));
        var hasPeriod = false;
        while (!hasPeriod && t.accept(COMMA)) {
            hasPeriod = t.peek(1).isWord() && JsonClauseParser.acceptWord(t, "period");
            names.add(NameParser.column(t));
        }
        t.expect(RPAREN);
        return new Columns(List.copyOf(names), hasPeriod);
    }

    /// Parses the clause, starting at the referenced table.
    static ForeignKey read(Tokens t, Columns columns) {
        var table = NameParser.relation(t);
        var referenced = t.is(LPAREN) ? columns(t) : Columns.NONE;
        var match = match(t);
        ForeignKeyAction update = null;
        ForeignKeyAction delete = null;
        List<String> nulled = List.of();
        while (t.is(ON)) {
            var location = t.location();
            t.skip();
            var isUpdate = t.is(UPDATE);
            if ((!isUpdate && !t.is(DELETE)) || (isUpdate ? update : delete) != null) {
                throw t.syntaxError();
            }
            t.skip();
            var action = action(t);
            var isSet =
                    action == ForeignKeyAction.SET_NULL || action == ForeignKeyAction.SET_DEFAULT;
            var some = isSet ? NameParser.optionalColumns(t) : List.<String>of();
            if (!isUpdate) {
                delete = action;
                nulled = some;
            } else if (some.isEmpty()) {
                update = action;
            } else {
                throw Tokens.unsupported(
                        "a column list with SET "
                                + (action == ForeignKeyAction.SET_NULL ? "NULL" : "DEFAULT")
                                + " is only supported for ON DELETE actions",
                        location);
            }
        }
        return new ForeignKey(
                table,
                columns.names,
                referenced.names,
                match,
                update == null ? ForeignKeyAction.NO_ACTION : update,
                delete == null ? ForeignKeyAction.NO_ACTION : delete,
                nulled,
                columns.hasPeriod,
                referenced.hasPeriod);
    }

    private static ForeignKeyMatch match(Tokens t) {
        var location = t.location();
        if (!t.accept(MATCH)) {
            return ForeignKeyMatch.SIMPLE;
        }
        if (t.accept(PARTIAL)) {
            throw Tokens.unsupported("MATCH PARTIAL not yet implemented", location);
        }
        if (t.accept(FULL)) {
            return ForeignKeyMatch.FULL;
        }
        t.expect(SIMPLE);
        return ForeignKeyMatch.SIMPLE;
    }

    private static ForeignKeyAction action(Tokens t) {
        if (t.accept(NO)) {
            t.expect(ACTION);
            return ForeignKeyAction.NO_ACTION;
        }
        if (t.accept(RESTRICT)) {
            return ForeignKeyAction.RESTRICT;
        }
        if (t.accept(CASCADE)) {
            return ForeignKeyAction.CASCADE;
        }
        t.expect(SET);
        if (t.accept(NULL)) {
            return ForeignKeyAction.SET_NULL;
        }
        t.expect(DEFAULT);
        return ForeignKeyAction.SET_DEFAULT;
    }
}
