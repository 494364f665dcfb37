package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.json.path.PathSearch;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows that one path of JSON_TABLE and its nested paths yield for one document. The rows are
/// computed on demand.
///
/// Each item of the path yields the rows of the first nested path, then those of the second, and so
/// on. If no nested path has any, the item yields one row, with NULL in their columns.
final class JsonTable {

    /// A path with its COLUMNS clause.
    private record Level(Object path, List<SqlJsonQuery> columns, List<Level> nested) {

        static Level of(@Nullable Object[] arguments) {
            var columns = new CheckedList<SqlJsonQuery>();
            var nested = new CheckedList<Level>();
            for (int i = 3; i < arguments.length; i++) {
                if (arguments[i] instanceof SqlJsonQuery column) {
                    columns.add(column);
                } else if (arguments[i] instanceof Level level) {
                    nested.add(level);
                }
            }
            return new Level(Objects.requireNonNull(arguments[1]), columns, nested);
        }

        List<PgType> types() {
            var types = new CheckedList<PgType>();
            columns.forEach(column -> types.add(column.type()));
            nested.forEach(level -> types.addAll(level.types()));
            return types;
        }
    }

    private final Level level;
    private final PathSearch search;
    private final boolean throwsErrors;

    /// The current row, which all levels share. This level has the columns from `first` to `end`.
    private final @Nullable Object[] row;

    private final int first;
    private final int end;
    private final List<JsonTable> nested = new CheckedList<>();
    private List<PathSearch.Item> items = List.of();
    private int ordinal;

    /// The index of the nested path that yields the next row.
    private int current;

    private JsonTable(
            Level level,
            PathSearch search,
            boolean throwsErrors,
            @Nullable Object[] row,
            int first) {
        this.level = level;
        this.search = search;
        this.throwsErrors = throwsErrors;
        this.row = row;
        this.first = first;
        int next = first + level.columns().size();
        for (var inner : level.nested()) {
            nested.add(new JsonTable(inner, search, throwsErrors, row, next));
            next = nested.getLast().end;
        }
        end = next;
    }

    static void register(Builtins builtins) {
        builtins.many(SqlJsonForm.TABLE_PATH.source(), (_, a) -> Level.of(a))
                .rows(SqlJsonForm.TABLE.source(), JsonTable::rows);
    }

    private static Iterator<@Nullable Object> rows(CallSite call, @Nullable Object[] arguments) {
        var document = arguments[1];
        if (document == null) {
            return Collections.emptyIterator();
        }
        var level = (Level) Objects.requireNonNull(arguments[2]);
        var types = level.types();
        boolean throwsErrors = SqlJsonConstructors.options(arguments).onError() == Behavior.ERROR;
        @Nullable Object[] row = new @Nullable Object[types.size()];
        var table =
                new JsonTable(level, SqlJsonQuery.search(call, arguments, 3), throwsErrors, row, 0);
        table.begin(SqlJsonQuery.document(document));
        return new Iterator<@Nullable Object>() {
            private boolean isReady;

            @Override
            public boolean hasNext() {
                isReady = isReady || table.advance();
                return isReady;
            }

            @Override
            public Object next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                isReady = false;
                return new PgRecord(Oids.RECORD, types, row.clone());
            }
        };
    }

    private void begin(Json document) {
        ordinal = 0;
        current = nested.size();
        try {
            items = search.find(document, level.path());
        } catch (SqlException e) {
            if (throwsErrors || !PathSearch.isSoft(e)) {
                throw e;
            }
            items = List.of();
        }
    }

    /// Puts the next row's values into this level's columns. At the end, sets the columns to NULL
    /// and returns false.
    private boolean advance() {
        if (advanceNested()) {
            return true;
        }
        if (ordinal == items.size()) {
            Arrays.fill(row, first, end, null);
            return false;
        }
        var item = items.get(ordinal++).json();
        int at = first;
        for (var column : level.columns()) {
            row[at++] =
                    column.isOrdinality()
                            ? Integer.valueOf(ordinal)
                            : column.evaluate(item, search);
        }
        nested.forEach(inner -> inner.begin(item));
        current = 0;
        advanceNested();
        return true;
    }

    private boolean advanceNested() {
        for (; current < nested.size(); current++) {
            if (nested.get(current).advance()) {
                return true;
            }
        }
        return false;
    }
}
