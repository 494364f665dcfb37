package dev.mainstay.sql.routine;

import java.util.List;

/// Translated code. Belongs to one session, for as long as the catalog stays.
///
/// @param name as errors call it: `add(integer,integer)`
/// @param found the variable FOUND
/// @param parameterTypes of `$1` and on
/// @param outputs variables that make up the result, if RETURN does not
/// @param slots how many variables there are, in all blocks
/// @param formulas how many expressions
record CompiledRoutine(
        String name,
        RoutineStep body,
        VariableSlot found,
        List<Integer> parameterTypes,
        List<VariableSlot> outputs,
        int slots,
        int formulas) {}
