package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One call of `connectby`, which lists a tree depth first. As in PostgreSQL, the names are pieces
/// of SQL, which run with the caller's privileges.
///
/// @param order the order of siblings; null if the result has no serial number
/// @param delimiter null if the result has no branch
record ConnectBy(
        TablefuncCall call,
        String table,
        String key,
        String parentKey,
        @Nullable String order,
        @Nullable String delimiter) {

    private record Visit(String key, @Nullable String parent, int level) {}

    /// @param depthMax 0 for no limit
    void run(String root, int depthMax) {
        checkResult();
        var pending = new ArrayDeque<>(List.of(new Visit(root, null, 0)));
        var branch = new LinkedHashSet<String>();
        for (int serial = 1; !pending.isEmpty(); serial++) {
            var visit = pending.pop();
            while (branch.size() > visit.level) {
                branch.removeLast();
            }
            if (!branch.add(visit.key)) {
                throw new SqlException(SqlState.INVALID_RECURSION, "infinite recursion detected");
            }
            var number = Integer.toString(serial);
            var fourth = delimiter == null ? number : String.join(delimiter, branch);
            call.add(
                    new @Nullable String[] {
                        visit.key, visit.parent, Integer.toString(visit.level), fourth, number
                    });
            if (depthMax <= 0 || visit.level < depthMax) {
                children(visit).reversed().forEach(pending::push);
            }
        }
    }

    private List<Visit> children(Visit parent) {
        var literal = parent.key.replace("\\", "\\\\").replace("'", "''");
        var query =
                "SELECT %1$s, %2$s FROM %3$s WHERE %2$s = E'%4$s' AND %1$s <> %2$s"
                        .formatted(key, parentKey, table, literal);
        var children = new CheckedList<Visit>();
        call.read(
                order == null ? query : query + " ORDER BY " + order,
                (types, row) -> {
                    require(
                            types.equals(List.of(call.type(0), call.type(1))),
                            "SQL key field type does not match return key field type.");
                    children.add(new Visit(String.valueOf(row[0]), row[1], parent.level + 1));
                });
        return children;
    }

    private void checkResult() {
        int width = 3 + (delimiter == null ? 0 : 1) + (order == null ? 0 : 1);
        require(call.width() == width, "Query-specified return tuple has wrong number of columns.");
        require(call.type(0) == call.type(1), "First two columns must be the same type.");
        require(call.type(2) == Oids.INT4, "Third column must be type integer.");
        require(delimiter == null || call.type(3) == Oids.TEXT, "Fourth column must be type text.");
        require(
                order == null || call.type(width - 1) == Oids.INT4,
                "Last column must be type integer.");
    }

    private static void require(boolean isValid, String detail) {
        if (!isValid) {
            throw SqlErrors.typeMismatch("invalid return type").withDetail(detail);
        }
    }
}
