package dev.mainstay.sql.routine;

import dev.mainstay.sql.type.Oids;

/// A variable: its position among the values of a [Frame], and its type.
///
/// @param number counted from 1, as in `$1`
record VariableSlot(
        int number, String name, int type, int typmod, boolean isConstant, boolean isNotNull) {

    VariableSlot(int number, String name, int type) {
        this(number, name, type, -1, false, false);
    }

    /// Returns true for the type `record`, which accepts any row.
    boolean isRecord() {
        return type == Oids.RECORD;
    }
}
