package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.type.NamedTypes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves the parameters and variables of a routine for the analyzer. Their values are passed to
/// the statement as parameters.
public interface VariableResolver {

    /// The prefix of a variable that holds an array of rows, which the routine can name as a table.
    String TABLE = "table ";

    /// @param number the parameter number, as in `$1`
    /// @param length how many of the dotted names identify the variable; the rest select fields
    record Variable(int number, int type, int typmod, int length) {}

    /// Returns the variable that the leading names refer to, or null.
    @Nullable Variable find(List<String> names);

    /// Returns the current fields of a `record` variable, or null if it has none yet.
    @Nullable NamedTypes fields(int number);

    /// Returns a variable's collation, or 0 for that of its type.
    int collation(int number);

    /// Returns how to resolve a name that is both a variable and a column.
    VariableConflict conflict();

    /// Returns whether the statement is part of a SQL-standard body. Its names were resolved, and
    /// their schemas checked, when the routine was created.
    boolean isStoredSql();
}
