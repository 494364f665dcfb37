package dev.mainstay.sql.system;

import dev.mainstay.sql.analyze.ResultColumnNames;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import java.util.ArrayList;
import java.util.List;

/// Names an index's columns: after the table's column, or as a query would name the expression. A
/// repeated name gets a number.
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
                                    : ResultColumnNames.ofIndex(expression),
                            names));
        }
        for (int included : index.included()) {
            names.add(free(table.column(included).name(), names));
        }
        return names;
    }

    private static String free(String name, List<String> taken) {
        var candidate = name;
        for (int i = 1; taken.contains(candidate); i++) {
            candidate = name + i;
        }
        return candidate;
    }
}
