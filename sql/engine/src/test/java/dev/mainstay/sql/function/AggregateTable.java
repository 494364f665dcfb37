package dev.mainstay.sql.function;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Aggregates with the answers that PostgreSQL gave. As [FunctionTable], but each argument is a
/// column, written as an array; behind those of an ordered-set aggregate stands its direct argument
/// as `type:value`.
final class AggregateTable {

    private final Env env = new TestEnv();

    List<String> differences(List<String> lines) {
        var found = new ArrayList<String>();
        for (var line : lines) {
            var fields = line.split("\t", -1);
            var answer = answer(fields);
            if (!answer.equals(FunctionTable.unescape(fields[3]))) {
                found.add(line + "\n      but was " + answer);
            }
        }
        return found;
    }

    private String answer(String[] fields) {
        try {
            return run(fields);
        } catch (SqlException e) {
            return "!" + e.state().code() + " " + e.getMessage();
        } catch (RuntimeException e) {
            return "? " + e + " " + Arrays.toString(Arrays.copyOf(e.getStackTrace(), 3));
        }
    }

    private String run(String[] fields) {
        var types = Arrays.stream(fields[1].split(",", -1)).map(FunctionTable::type).toList();
        var procedure = procedure(fields[0], types);
        var aggregate = Builtins.aggregate(procedure.oid());
        if (aggregate == null) {
            return "missing";
        }
        var result = fields[2].isEmpty() ? types.getFirst() : FunctionTable.type(fields[2]);
        var state = aggregate.begin(new CallSite(env, types, result));
        var rows = rows(types, fields);
        boolean isOrdered = fields.length > 4 + types.size();
        if (isOrdered) {
            Codec codec = types.getFirst().codec();
            rows.removeIf(row -> row[0] == null);
            rows.sort(Comparator.comparing(row -> row[0], codec::compare));
        }
        rows.forEach(state::add);
        // Taking a row out that went in changes nothing.
        if (!isOrdered && rows.size() > 1) {
            var before = state.result();
            state.add(rows.getFirst());
            if (!state.remove(rows.getFirst())) {
                return text(result, before);
            }
        }
        return text(result, isOrdered ? state.result(direct(fields)) : state.result());
    }

    private static Procedure procedure(String name, List<PgType> types) {
        for (var procedure : BuiltInProcedures.named(name)) {
            var wanted = procedure.argumentTypes();
            int offset = wanted.size() - types.size();
            boolean isFit = offset >= 0 && procedure.kind() == RoutineKind.AGGREGATE;
            for (int i = 0; isFit && i < types.size(); i++) {
                isFit = FunctionTable.isFit(wanted.get(i + offset), types.get(i));
            }
            if (isFit) {
                return procedure;
            }
        }
        throw new IllegalArgumentException("no aggregate " + name + types);
    }

    private static List<@Nullable Object[]> rows(List<PgType> types, String[] fields) {
        var columns = new ArrayList<@Nullable Object[]>();
        for (int i = 0; i < types.size(); i++) {
            var text = FunctionTable.unescape(fields[4 + i]);
            var texts =
                    (PgArray) FunctionTable.type("_text").codec().parse(text, -1, Formats.DEFAULT);
            @Nullable Object[] column = texts.elements();
            for (int j = 0; j < column.length; j++) {
                var value = (String) column[j];
                column[j] =
                        value == null
                                ? null
                                : types.get(i).codec().parse(value, -1, Formats.DEFAULT);
            }
            columns.add(column);
        }
        var rows = new ArrayList<@Nullable Object[]>();
        var strict = isStrict(fields[0]);
        for (int j = 0; j < columns.getFirst().length; j++) {
            @Nullable Object[] row = new @Nullable Object[types.size()];
            for (int i = 0; i < row.length; i++) {
                row[i] = columns.get(i)[j];
            }
            if (!strict || !Arrays.asList(row).contains(null)) {
                rows.add(row);
            }
        }
        return rows;
    }

    /// What the executor reads in the catalog.
    private static boolean isStrict(String name) {
        return switch (name) {
            case "string_agg", "array_agg", "mode", "percentile_disc", "percentile_cont" -> false;
            default -> true;
        };
    }

    private static @Nullable Object[] direct(String[] fields) {
        var field = fields[fields.length - 1];
        int colon = field.indexOf(':');
        return colon == 0
                ? new @Nullable Object[0]
                : new @Nullable Object[] {
                    FunctionTable.type(field.substring(0, colon))
                            .codec()
                            .parse(field.substring(colon + 1), -1, Formats.DEFAULT)
                };
    }

    private static String text(PgType type, @Nullable Object value) {
        return value == null ? "\\N" : "=" + type.codec().format(value, Formats.DEFAULT);
    }
}
