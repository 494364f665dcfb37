package dev.mainstay.sql.routine;

import dev.mainstay.sql.type.Oids;

/// A variable: its place among the values of a [Frame], and what it may hold.
///
/// @param number as of `$1`
record VariableSlot(
        int number, String name, int type, int typmod, boolean isConstant, boolean isNotNull) {

    VariableSlot(int number, String name, int type) {
        this(number, name, type, -1, false, false);
    }

    /// Whether it takes rows of any kind.
    boolean isRecord() {
        return type == Oids.RECORD;
    }
}
