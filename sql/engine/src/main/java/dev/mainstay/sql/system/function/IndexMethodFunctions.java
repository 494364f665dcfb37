package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.IndexMethod;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions that describe and maintain index methods. Properties are those of PostgreSQL's
/// methods, since tools decide by them which DDL to write.
final class IndexMethodFunctions {

    private static final long LAST_BLOCK = 0xFFFF_FFFFL;

    private IndexMethodFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("pg_indexam_has_property", (_, id, name) -> ofMethod(oid(id), property(name)))
                .two(
                        "pg_index_has_property",
                        (call, id, name) -> ofIndex(index(call, id), property(name)))
                .many(
                        "pg_index_column_has_property",
                        (call, a) ->
                                ofColumn(
                                        index(call, a[0]),
                                        (Integer) Objects.requireNonNull(a[1]),
                                        property(a[2])))
                // Entries are written with their rows, so nothing is ever pending or unsummarized.
                .one(
                        "gin_clean_pending_list",
                        (call, id) -> (long) maintain(call, id, IndexMethod.GIN, 0))
                .one(
                        "brin_summarize_new_values",
                        (call, id) -> maintain(call, id, IndexMethod.BRIN, 0))
                .two(
                        "brin_summarize_range",
                        (call, id, block) ->
                                maintain(
                                        call,
                                        id,
                                        IndexMethod.BRIN,
                                        (Long) Objects.requireNonNull(block)));
    }

    private static int oid(@Nullable Object id) {
        return (int) (long) (Long) Objects.requireNonNull(id);
    }

    private static String property(@Nullable Object name) {
        return String.valueOf(name).toLowerCase(Locale.ROOT);
    }

    private static @Nullable Index index(CallSite call, @Nullable Object id) {
        var table = call.env().catalog().tableOfIndex(oid(id));
        return table == null ? null : table.index(oid(id));
    }

    private static @Nullable Boolean ofMethod(int oid, String property) {
        if (Arrays.stream(IndexMethod.values()).noneMatch(method -> method.oid() == oid)) {
            return null;
        }
        var method = IndexMethod.of(oid);
        return switch (property) {
            case "can_order", "can_unique" -> method == IndexMethod.BTREE;
            case "can_multi_col" -> method.canHaveSeveralColumns();
            case "can_exclude" -> method.canExclude();
            case "can_include" -> method.canInclude();
            default -> null;
        };
    }

    private static @Nullable Boolean ofIndex(@Nullable Index index, String property) {
        if (index == null) {
            return null;
        }
        var method = IndexMethod.of(index.method());
        return switch (property) {
            case "clusterable" -> index.isBtree() || method == IndexMethod.GIST;
            case "index_scan" -> method.canExclude() || method.isForVectors();
            case "bitmap_scan" -> !method.isForVectors();
            case "backward_scan" -> index.isBtree() || method == IndexMethod.HASH;
            default -> null;
        };
    }

    private static @Nullable Boolean ofColumn(@Nullable Index index, int number, String property) {
        if (index == null
                || number < 1
                || number > index.parts().size() + index.included().size()) {
            return null;
        }
        var method = IndexMethod.of(index.method());
        if (property.equals("returnable")) {
            return method.canInclude();
        }
        if (number > index.parts().size()) {
            return property.endsWith("orderable") ? false : null;
        }
        var part = index.parts().get(number - 1);
        return switch (property) {
            case "asc", "desc" -> index.isBtree() && part.isDescending() == property.equals("desc");
            case "nulls_first", "nulls_last" ->
                    index.isBtree() && part.areNullsFirst() == property.equals("nulls_first");
            case "orderable", "search_array" -> index.isBtree();
            case "distance_orderable" -> method.isForVectors();
            case "search_nulls" -> method.canSearchNulls();
            default -> null;
        };
    }

    /// Checks the arguments, and returns the number of pages that were processed.
    private static int maintain(
            CallSite call, @Nullable Object id, IndexMethod method, long block) {
        if (block < 0 || block > LAST_BLOCK) {
            throw SqlErrors.numberOutOfRange("block number out of range: " + block);
        }
        var index = index(call, id);
        if (index == null) {
            var relation = call.env().catalog().relation(oid(id));
            throw SqlErrors.wrongObjectType(
                    "\"%s\" is not an index".formatted(relation == null ? id : relation.name()));
        }
        if (IndexMethod.of(index.method()) != method) {
            throw SqlErrors.wrongObjectType(
                    "\"%s\" is not a %s index".formatted(index.name(), method));
        }
        return 0;
    }
}
