package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Query;
import java.util.List;

/// Writes the WITH clause.
final class CteText {

    private CteText() {}

    static void write(SqlWriter out, Query query) {
        out.indent(SqlWriter.CLAUSE);
        out.add(out.style.isIndented() ? " " : "");
        out.add(query.isRecursive ? "WITH RECURSIVE " : "WITH ");
        for (int i = 0; i < query.ctes.size(); i++) {
            out.add(i == 0 ? "" : ", ");
            table(out, query.ctes.get(i));
        }
        if (out.style.isIndented()) {
            out.clause("", -SqlWriter.CLAUSE, 0, 0);
        } else {
            out.add(" ");
        }
    }

    private static void table(SqlWriter out, Query.Cte cte) {
        out.name(cte.name());
        if (!cte.columns().equals(QueryText.names(cte.query()))) {
            out.add("(").list(cte.columns());
            out.add(")");
        }
        out.add(" AS ");
        if (cte.isMaterialized() != null) {
            out.add(cte.isMaterialized() ? "MATERIALIZED " : "NOT MATERIALIZED ");
        }
        out.add("(");
        line(out);
        QueryText.write(out, cte.query(), List.of(), true);
        line(out);
        out.add(")");
    }

    private static void line(SqlWriter out) {
        if (out.style.isIndented()) {
            out.clause("", 0, 0, 0);
        }
    }
}
