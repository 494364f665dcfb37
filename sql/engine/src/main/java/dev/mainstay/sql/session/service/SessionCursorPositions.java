package dev.mainstay.sql.session.service;

import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.CursorPositions;
import dev.mainstay.sql.session.Portal;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.RowId;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the row for WHERE CURRENT OF, like PostgreSQL's `execCurrent.c`.
record SessionCursorPositions(SessionContext context) implements CursorPositions {
    @Override
    public @Nullable RowId currentRow(String cursor, int table) {
        var portal = context.portals.get(cursor, "cursor");
        if (portal.isHeld()) {
            throw invalid(cursor, "is held from a previous transaction");
        }
        boolean isLocking =
                portal.compiled.source().statement()
                                instanceof SessionStmt.DeclareCursorStmt declare
                        && !declare.query().lockingClause().isEmpty();
        int index = index(portal, isLocking, table);
        if (!portal.rows().isOnRow()) {
            throw invalid(cursor, "is not positioned on a row");
        }
        var read = portal.rows().currentKey(index);
        var key =
                read == null
                        ? null
                        : context.transaction()
                                .moves()
                                .follow(read, Objects.requireNonNull(portal.declared), isLocking);
        return key == null ? null : new RowId(Bytes.wrap(key), RowId.ANY_VERSION);
    }

    /// Returns which of the cursor's keys is that of the table.
    private int index(Portal portal, boolean isLocking, int table) {
        var tables = portal.keyedTables;
        int[] found =
                IntStream.range(0, tables.size())
                        .filter(i -> shareRows(tables.get(i), table))
                        .toArray();
        if (found.length == 1) {
            return found[0];
        }
        var problem =
                found.length > 1
                        ? "has multiple FOR UPDATE/SHARE references to"
                        : isLocking
                                ? "does not have a FOR UPDATE/SHARE reference to"
                                : "is not a simply updatable scan of";
        var relation = context.view().relation(table);
        throw invalid(
                portal.name,
                problem + " table \"" + (relation == null ? table : relation.name()) + "\"");
    }

    private boolean shareRows(int scanned, int written) {
        return scanned == written || inherits(scanned, written) || inherits(written, scanned);
    }

    private boolean inherits(int child, int ancestor) {
        var table = context.view().relation(child);
        return table != null
                && table.inheritance().parents().stream()
                        .anyMatch(parent -> parent == ancestor || inherits(parent, ancestor));
    }

    private static SqlException invalid(String cursor, String problem) {
        return new SqlException(
                SqlState.INVALID_CURSOR_STATE, "cursor \"" + cursor + "\" " + problem);
    }
}
