package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.DefaultNames;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Generates names for unnamed objects as PostgreSQL does: `table_column_label`, with a number if
/// that is taken.
public final class GeneratedNames {

    /// Its catalog is read for every name, since a name that the statement has dropped is free
    /// again.
    private final DdlStatement ddl;

    /// The names that the statement has already used in this schema.
    private final Set<String> reserved = new HashSet<>();

    public GeneratedNames(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void reserve(String name) {
        reserved.add(name);
    }

    /// Returns a free name for a sequence or an index.
    ///
    /// @param isConstraint whether a constraint gets the same name
    public String relation(
            String table,
            @Nullable String column,
            String label,
            int namespace,
            boolean isConstraint) {
        return firstFree(
                table,
                column,
                label,
                name ->
                        reserved.contains(name)
                                || ddl.view().relation(namespace, name) != null
                                || ddl.view().tableOfIndex(namespace, name) != null
                                || (isConstraint && hasConstraint(namespace, name)));
    }

    public String constraint(
            String table,
            @Nullable String column,
            String label,
            int namespace,
            Collection<String> others) {
        return firstFree(
                table,
                column,
                label,
                name ->
                        reserved.contains(name)
                                || others.contains(name)
                                || hasConstraint(namespace, name));
    }

    /// Returns a free name for a partition's part of a foreign key, when the key's own name is
    /// taken. PostgreSQL 15 makes a new default name, and 18 appends a number to the key's name. A
    /// dump of either version may give another key the name that the other version would generate.
    public String foreignKeyPart(RelationDraft table, String key, List<String> columns) {
        var others = table.constraintNames();
        if (!ddl.view().hasShape18()) {
            return constraint(table.name, columns(columns), "fkey", table.namespace, others);
        }
        return constraint(key, null, "", table.namespace, others);
    }

    public String statistics(String table, String columns, int namespace) {
        return firstFree(
                table,
                columns,
                "stat",
                name -> ExtendedStatistics.find(ddl.view(), List.of(namespace), name) != null);
    }

    private interface Taken {
        boolean isTaken(String name);
    }

    /// @param label the end of the name, before any number. If it is empty, there is always a
    ///   number.
    private String firstFree(String first, @Nullable String second, String label, Taken taken) {
        var name = DefaultNames.join(first, second, label.isEmpty() ? "1" : label);
        for (int pass = 1; taken.isTaken(name); pass++) {
            name = DefaultNames.join(first, second, label + pass);
        }
        reserved.add(name);
        return name;
    }

    private boolean hasConstraint(int namespace, String name) {
        return ddl.view().hasConstraint(namespace, name);
    }

    /// Joins column names into the middle part of a name.
    public static String columns(List<String> columns) {
        var joined = new StringBuilder();
        for (var column : columns) {
            if (!joined.isEmpty()) {
                joined.append('_');
            }
            joined.append(column);
            if (joined.length() >= DefaultNames.NAME_MAX + 1) {
                break;
            }
        }
        return joined.toString();
    }
}
