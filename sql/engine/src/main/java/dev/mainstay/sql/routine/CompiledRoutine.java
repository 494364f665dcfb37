package dev.mainstay.sql.routine;

import java.util.List;

/// A compiled routine. It belongs to one session, and is valid until the catalog changes.
///
/// @param name the name in error messages: `add(integer,integer)`
/// @param found the variable FOUND
/// @param parameterTypes the types of `$1`, `$2`, …
/// @param outputs the variables of the OUT parameters
/// @param slots the number of variables in all blocks
/// @param expressions the number of expressions
record CompiledRoutine(
        int oid,
        String name,
        RoutineStep body,
        VariableSlot found,
        List<Integer> parameterTypes,
        List<VariableSlot> outputs,
        int slots,
        int expressions) {}
