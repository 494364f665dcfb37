package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.execute.expression.CurrentTypes;
import dev.mainstay.sql.type.PgType;
import java.util.List;

/// A result column, as RowDescription describes it.
///
/// @param type never a domain; a domain is reported as its base type
/// @param table,attribute the origin of a plain column reference, or 0
/// @param collation for the fields of a routine's `record` variable; 0 for that of the type
public record ResultColumn(
        String name, PgType type, int typmod, int table, int attribute, int collation) {

    public ResultColumn(String name, PgType type) {
        this(name, type, -1, 0, 0, 0);
    }

    public static boolean canChange(List<ResultColumn> columns) {
        for (var column : columns) {
            if (CurrentTypes.canChange(column.type)) {
                return true;
            }
        }
        return false;
    }

    public ResultColumn with(CurrentTypes types) {
        return new ResultColumn(name, types.type(type), typmod, table, attribute, collation);
    }

    /// Returns whether a client that knows the columns `old` can take rows with the columns `now`.
    public static boolean haveSameShape(List<ResultColumn> old, List<ResultColumn> now) {
        if (old.size() != now.size()) {
            return false;
        }
        for (int i = 0; i < old.size(); i++) {
            var a = old.get(i);
            var b = now.get(i);
            if (a.type().oid() != b.type().oid()
                    || a.typmod() != b.typmod()
                    || !a.name().equals(b.name())) {
                return false;
            }
        }
        return true;
    }
}
