package dev.mainstay.sql.routine;

import dev.mainstay.sql.catalog.Collation;
import java.util.HashMap;
import java.util.Map;

/// The collations of one routine's variables. All scopes of the routine share one instance.
final class VariableCollations {

    private final Map<Integer, Integer> declared = new HashMap<>();

    /// The input collation of the call, or 0 if the variables have the collations of their types.
    private int ofCall;

    void setInput(int collation) {
        ofCall = collation == Collation.DEFAULT ? 0 : collation;
    }

    void declare(VariableSlot variable, int collation) {
        if (collation != 0) {
            declared.put(variable.number(), collation);
        }
    }

    /// Returns a variable's collation, or 0 for that of its type.
    int of(int number) {
        return declared.getOrDefault(number, ofCall);
    }
}
