package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Gives the target's sequences the values of the source's, which replication does not carry. A
/// second run sets only those that have advanced since the first, which keeps the pause short.
final class SequenceCopy {
    private static final int BATCH = 100;

    private final SqlConnection source;
    private final SqlConnection target;
    private final List<String> names;

    /// Each sequence's name, last value and `is_called`, as the target has them.
    private final Set<List<String>> copied = new HashSet<>();

    SequenceCopy(SqlConnection source, SqlConnection target) {
        this.source = source;
        this.target = target;
        names =
                target.column(
                        "SELECT format('%I.%I', nspname, relname) "
                                + SourceTable.FROM_RELATIONS
                                + "AND relkind = 'S'");
    }

    int count() {
        return names.size();
    }

    void run() {
        var before = Set.copyOf(copied);
        copied.clear();
        for (int from = 0; from < names.size(); from += BATCH) {
            var query =
                    names.subList(from, Math.min(from + BATCH, names.size())).stream()
                            .map(name ->
                                    "SELECT "
                                            + literal(name)
                                            + ", last_value, is_called FROM "
                                            + name)
                            .collect(Collectors.joining(" UNION ALL "));
            for (var row : source.rows(query)) {
                if (!before.contains(row)) {
                    var arguments = row.stream().map(SqlConnection::literal).toList();
                    target.execute("SELECT setval(" + String.join(", ", arguments) + ")");
                }
                copied.add(row);
            }
        }
    }
}
