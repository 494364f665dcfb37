package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.List;

/// Finds the names of a row's fields: from the value, else from its type, else f1, f2 and so on.
final class RowNames {

    private RowNames() {}

    static List<String> of(PgRecord row, CallSite call) {
        var names = row.names();
        if (!names.isEmpty() || row.fields().length == 0) {
            return names;
        }
        var found = new CheckedList<String>();
        if (row.typeOid() != Oids.RECORD) {
            var type = call.env().catalog().type(row.typeOid());
            var relation = type == null ? null : call.env().catalog().relation(type.relation());
            if (relation != null) {
                for (var column : relation.columns()) {
                    found.add(column.isDropped() ? "" : column.name());
                }
            }
        }
        for (int i = found.size(); i < row.fields().length; i++) {
            found.add("f" + (i + 1));
        }
        return found;
    }
}
