package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.TableElement.Attributes;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.error.SqlException;
import java.util.List;

/// Parses DEFERRABLE, INITIALLY and ENFORCED after a column constraint. Each constraint gets its
/// own instance, which detects repeated clauses.
final class ConstraintAttributes {

    private boolean isDeferrabilitySet;
    private boolean isTimeSet;
    private boolean isEnforcementSet;

    /// Returns whether ENFORCED or NOT ENFORCED follows. ENFORCED is no keyword here.
    static boolean isEnforcement(Tokens t) {
        return JsonClauseParser.isWord(t, t.is(NOT) ? 1 : 0, "enforced");
    }

    /// Consumes ENFORCED or NOT ENFORCED, and returns true for the former.
    static boolean enforcement(Tokens t) {
        var isNot = t.accept(NOT);
        t.skip();
        return !isNot;
    }

    private void readEnforcement(Tokens t, List<Constraint> constraints) {
        var location = t.location();
        var isEnforced = enforcement(t);
        var last = constraints.isEmpty() ? null : constraints.removeLast();
        if (last == null || (last.contype() != ConstrType.CHECK && last.fk() == null)) {
            throw Tokens.error(
                    "misplaced " + (isEnforced ? "" : "NOT ") + "ENFORCED clause", location);
        }
        if (isEnforcementSet) {
            throw Tokens.error("multiple ENFORCED/NOT ENFORCED clauses not allowed", location);
        }
        isEnforcementSet = true;
        constraints.add(last.withAttributes(last.attributes().enforced(isEnforced)));
    }

    /// Parses one attribute into the last of `constraints`. Returns false if no attribute follows.
    boolean read(Tokens t, List<Constraint> constraints) {
        var location = t.location();
        if (isEnforcement(t)) {
            readEnforcement(t, constraints);
            return true;
        }
        if (t.is(DEFERRABLE) || t.is(NOT, DEFERRABLE)) {
            var isNot = t.accept(NOT);
            t.skip();
            var what = isNot ? "NOT DEFERRABLE" : "DEFERRABLE";
            var last = last(constraints, what, location);
            if (isDeferrabilitySet) {
                throw Tokens.error(
                        "multiple DEFERRABLE/NOT DEFERRABLE clauses not allowed", location);
            }
            isDeferrabilitySet = true;
            var isDeferred = last.attributes().initdeferred();
            if (isNot && isTimeSet && isDeferred) {
                throw mustBeDeferrable(location);
            }
            set(constraints, !isNot, isDeferred);
            return true;
        }
        if (!t.is(INITIALLY)) {
            return false;
        }
        t.skip();
        var isDeferred = t.accept(DEFERRED);
        if (!isDeferred) {
            t.expect(IMMEDIATE);
        }
        var what = "INITIALLY " + (isDeferred ? "DEFERRED" : "IMMEDIATE");
        var last = last(constraints, what, location);
        if (isTimeSet) {
            throw Tokens.error(
                    "multiple INITIALLY IMMEDIATE/DEFERRED clauses not allowed", location);
        }
        isTimeSet = true;
        var isDeferrable = last.attributes().deferrable();
        if (isDeferred && isDeferrabilitySet && !isDeferrable) {
            throw mustBeDeferrable(location);
        }
        set(constraints, isDeferrable || isDeferred, isDeferred);
        return true;
    }

    private static SqlException mustBeDeferrable(int location) {
        return Tokens.error("constraint declared INITIALLY DEFERRED must be DEFERRABLE", location);
    }

    private static Constraint last(List<Constraint> constraints, String what, int location) {
        var last = constraints.isEmpty() ? null : constraints.getLast();
        if (last != null) {
            switch (last.contype()) {
                case PRIMARY, UNIQUE, EXCLUSION, FOREIGN -> {
                    return last;
                }
                case NULL, NOTNULL, DEFAULT, IDENTITY, GENERATED, CHECK -> {}
            }
        }
        throw Tokens.error("misplaced " + what + " clause", location);
    }

    private static void set(
            List<Constraint> constraints, boolean isDeferrable, boolean isDeferred) {
        var attributes =
                new Attributes(
                        isDeferrable,
                        isDeferred,
                        false,
                        false,
                        constraints.getLast().attributes().isEnforced());
        constraints.add(constraints.removeLast().withAttributes(attributes));
    }
}
