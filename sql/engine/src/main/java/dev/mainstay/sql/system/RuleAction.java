package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.StoredSqlDisplay.Origin;
import java.util.List;
import java.util.regex.Pattern;

/// Writes `pg_rewrite.ev_action` of a view in the syntax of PostgreSQL's node trees. The tree has
/// only the target list, from which PostgREST learns the origins of the columns. A field of our own
/// holds the stored SQL, so that the value changes whenever the definition does.
public final class RuleAction {
    /// The beginning of every such tree.
    public static final String PREFIX = "({QUERY ";

    /// The characters that need a backslash. `<` is among them, because `<>` stands for no node.
    private static final Pattern SPECIAL = Pattern.compile("[\\s(){}<\\\\]");

    private RuleAction() {}

    static String of(Relation view, String definition, SystemScan request) {
        var origins = origins(view, request);
        var tree =
                new StringBuilder(PREFIX).append(":commandType 1 :sql ").append(token(definition));
        tree.append(" :targetList ").append(view.columns().isEmpty() ? "<>" : "(");
        for (var column : view.columns()) {
            var origin =
                    column.number() <= origins.size() ? origins.get(column.number() - 1) : null;
            tree.append("{TARGETENTRY :expr <> :resno ")
                    .append(column.number())
                    .append(" :resname ")
                    .append(token(column.name()))
                    .append(" :resorigtbl ")
                    .append(Integer.toUnsignedString(origin == null ? 0 : origin.table()))
                    .append(" :resorigcol ")
                    .append(origin == null ? 0 : origin.column())
                    .append(" :resjunk false}")
                    .append(column.number() < view.columns().size() ? " " : ")");
        }
        return tree.append("})").toString();
    }

    /// Returns no origins for a system view, which would slow down every scan of `pg_rewrite`, and
    /// for a view that this session cannot analyze, which must not fail the scan.
    private static List<Origin> origins(Relation view, SystemScan request) {
        if (CatalogKeys.isBuiltIn(view.oid())) {
            return List.of();
        }
        try {
            return request.env().engine().storedSql().origins(view, request.catalog());
        } catch (SqlException _) {
            request.env().checkCancelled();
            return List.of();
        }
    }

    private static String token(String text) {
        return SPECIAL.matcher(text).replaceAll("\\\\$0");
    }
}
