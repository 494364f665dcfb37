package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.catalog.StoredSql;
import java.util.ArrayList;
import java.util.List;

/// Names an index's columns: after the table's column, after the called function, or `expr` for
/// other expressions. A repeated name gets a number.
public final class IndexColumns {

    private IndexColumns() {}

    public static List<String> names(Relation table, Index index) {
        var names = new ArrayList<String>();
        for (var part : index.parts()) {
            var expression = part.expression();
            names.add(
                    free(
                            expression == null
                                    ? table.column(part.column()).name()
                                    : ofExpression(StoredSql.withoutBindings(expression)),
                            names));
        }
        for (int included : index.included()) {
            names.add(free(table.column(included).name(), names));
        }
        return names;
    }

    /// @param expression SQL, such as `lower(email)`
    private static String ofExpression(String expression) {
        int end = 0;
        int start = 0;
        while (end < expression.length() && isNamePart(expression.charAt(end))) {
            if (expression.charAt(end) == '.') {
                start = end + 1;
            }
            end++;
        }
        boolean isCall =
                end > start
                        && end < expression.length()
                        && expression.charAt(end) == '('
                        && expression.endsWith(")");
        return isCall
                ? expression.substring(start, end).toLowerCase(java.util.Locale.ROOT)
                : "expr";
    }

    private static boolean isNamePart(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '.';
    }

    private static String free(String name, List<String> taken) {
        var candidate = name;
        for (int i = 1; taken.contains(candidate); i++) {
            candidate = name + i;
        }
        return candidate;
    }
}
