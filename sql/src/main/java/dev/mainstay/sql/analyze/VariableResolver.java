package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.BlockStep.Conflict;
import dev.mainstay.sql.type.NamedTypes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What names mean in the code of a function, beside columns: its parameters and variables. Their
/// values are the statement's arguments.
public interface VariableResolver {

    /// What an array of rows that the code can name as a table has before its name.
    String TABLE = "table ";

    /// @param number as of `$1`
    /// @param length how many of the names it took; others are fields of its value
    record Variable(int number, int type, int typmod, int length) {}

    /// The variable that the first names mean, or null.
    @Nullable Variable find(List<String> names);

    /// The fields of a variable of type `record`, as it is now; null if it has none yet.
    @Nullable NamedTypes fields(int number);

    /// What is meant if there is a column of the same name.
    Conflict conflict();
}
