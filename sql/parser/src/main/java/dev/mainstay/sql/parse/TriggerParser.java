package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.CreateTrigStmt;
import dev.mainstay.sql.ast.ObjectStmt.Transition;
import dev.mainstay.sql.ast.TriggerTiming;
import dev.mainstay.sql.kind.TriggerEvent;
import java.util.ArrayList;
import java.util.List;

/// Parses CREATE TRIGGER.
final class TriggerParser {

    private TriggerParser() {}

    static boolean isStart(Tokens t) {
        return t.is(TRIGGER) || t.is(CONSTRAINT, TRIGGER);
    }

    /// Parses the statement, starting at TRIGGER or CONSTRAINT.
    static CreateTrigStmt create(Tokens t, boolean isReplacing) {
        boolean isConstraint = t.accept(CONSTRAINT);
        t.expect(TRIGGER);
        var name = NameParser.column(t);
        TriggerTiming timing = timing(t, isConstraint);
        var columns = new ArrayList<String>();
        var events = events(t, columns);
        t.expect(ON);
        var relation = NameParser.relation(t);
        if (isConstraint && t.accept(FROM)) {
            NameParser.relation(t);
        }
        var attributes = ConstraintParser.ofTrigger(t, isConstraint);
        var transitions = transitions(t);
        boolean isForEachRow = isForEachRow(t);
        Expression condition = null;
        if (t.accept(WHEN)) {
            condition = ExpressionParser.inParentheses(t);
        }
        t.expect(EXECUTE);
        if (!t.accept(FUNCTION)) {
            t.expect(PROCEDURE);
        }
        return new CreateTrigStmt(
                isReplacing,
                isConstraint,
                name,
                relation,
                NameParser.function(t),
                arguments(t),
                isForEachRow,
                timing,
                events,
                columns,
                condition,
                transitions,
                attributes);
    }

    /// Consumes an unreserved keyword that has no [Token], if it is the current word.
    private static boolean accept(Tokens t, String word) {
        boolean is = !t.is(SCONST) && t.value().equals(word);
        if (is) {
            t.skip();
        }
        return is;
    }

    private static TriggerTiming timing(Tokens t, boolean isConstraint) {
        if (!isConstraint && t.accept(BEFORE)) {
            return TriggerTiming.BEFORE;
        }
        if (!isConstraint && accept(t, "instead")) {
            t.expect(OF);
            return TriggerTiming.INSTEAD_OF;
        }
        t.expect(AFTER);
        return TriggerTiming.AFTER;
    }

    private static List<TriggerEvent> events(Tokens t, List<String> columns) {
        var events = new ArrayList<TriggerEvent>();
        do {
            var event =
                    switch (t.peek()) {
                        case INSERT -> TriggerEvent.INSERT;
                        case UPDATE -> TriggerEvent.UPDATE;
                        case DELETE -> TriggerEvent.DELETE;
                        case TRUNCATE -> TriggerEvent.TRUNCATE;
                        default -> throw t.syntaxError();
                    };
            if (events.contains(event)) {
                throw Tokens.error("duplicate trigger events specified", t.location());
            }
            events.add(event);
            t.skip();
            if (event == TriggerEvent.UPDATE && t.accept(OF)) {
                columns.addAll(NameParser.list(t));
            }
        } while (t.accept(OR));
        return List.copyOf(events);
    }

    private static List<Transition> transitions(Tokens t) {
        var transitions = new ArrayList<Transition>();
        if (accept(t, "referencing")) {
            do {
                boolean isNew = accept(t, "new");
                if (!isNew && !accept(t, "old")) {
                    throw t.syntaxError();
                }
                boolean isTable = t.accept(TABLE);
                if (!isTable) {
                    t.expect(ROW);
                }
                t.accept(AS);
                transitions.add(new Transition(isNew, isTable, NameParser.column(t)));
            } while (!t.is(SCONST) && (t.value().equals("old") || t.value().equals("new")));
        }
        return transitions;
    }

    private static boolean isForEachRow(Tokens t) {
        if (!t.accept(FOR)) {
            return false;
        }
        accept(t, "each");
        if (t.accept(ROW)) {
            return true;
        }
        if (!accept(t, "statement")) {
            throw t.syntaxError();
        }
        return false;
    }

    private static List<String> arguments(Tokens t) {
        t.expect(LPAREN);
        var arguments = new ArrayList<String>();
        if (!t.accept(RPAREN)) {
            do {
                if (t.is(COMMA) || t.is(RPAREN) || t.is(EOF)) {
                    throw t.syntaxError();
                }
                arguments.add(t.take());
            } while (t.accept(COMMA));
            t.expect(RPAREN);
        }
        return arguments;
    }
}
