package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.InputChecks;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.json.JsonNode.Kind;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Functions that convert JSON objects to rows. The row type comes from the first argument, or from
/// the column definition list in FROM.
final class JsonRecords {

    private JsonRecords() {}

    static void register(Builtins builtins) {
        for (var prefix : new String[] {"json_", "jsonb_"}) {
            var populate = prefix + "populate_record";
            builtins.many(populate, (call, a) -> record(call, populate, a[0], a[1]));
            var populateSet = populate + "set";
            builtins.rows(populateSet, (call, a) -> rows(call, populateSet, a[0], a[1]));
            var toRecord = prefix + "to_record";
            builtins.one(toRecord, (call, a) -> record(call, toRecord, null, a));
            var toSet = toRecord + "set";
            builtins.rows(toSet, (call, a) -> rows(call, toSet, null, a[0]));
        }
        builtins.many("jsonb_populate_record_valid", (call, a) -> isValid(call, a[0], a[1]));
    }

    private static @Nullable Object isValid(
            CallSite call, @Nullable Object base, @Nullable Object json) {
        var type = call.argumentType(0);
        var maker = new FromJson(call);
        var columns = columns(call, type, maker, "jsonb_populate_record", base);
        if (json == null) {
            return base == null ? null : Boolean.TRUE;
        }
        var source = JsonSource.of(json);
        try {
            if (source.kind() != Kind.OBJECT) {
                return false;
            }
            call.checked(type, maker.row(source, type.oid(), columns, (PgRecord) base));
            return true;
        } catch (SqlException e) {
            if (!InputChecks.blamesInput(e)) {
                throw e;
            }
            return false;
        }
    }

    private static List<RowColumn> columns(
            CallSite call, PgType rowType, FromJson maker, String function, @Nullable Object base) {
        if (!call.columns().isEmpty()) {
            if (base instanceof PgRecord row) {
                check(row.types(), call.columns());
            }
            return call.columns();
        }
        var type = call.baseType(rowType);
        if (type.kind() == TypeKind.COMPOSITE) {
            return maker.columns(type);
        }
        if (base instanceof PgRecord row && !row.names().isEmpty()) {
            var names = row.names();
            var columns = new CheckedList<RowColumn>();
            for (int i = 0; i < names.size(); i++) {
                columns.add(new RowColumn(names.get(i), row.types().get(i), -1));
            }
            return columns;
        }
        if (type.kind() != TypeKind.PSEUDO) {
            throw SqlErrors.typeMismatch("first argument of " + function + " must be a row type");
        }
        throw SqlErrors.notSupported("could not determine row type for result of " + function)
                .withHint(
                        "Provide a non-null record argument, or call the function in the FROM"
                                + " clause using a column definition list.");
    }

    private static void check(List<PgType> types, List<RowColumn> columns) {
        var detail = "";
        if (types.size() != columns.size()) {
            detail =
                    "Returned row contains "
                            + types.size()
                            + (types.size() == 1 ? " attribute" : " attributes")
                            + ", but query expects "
                            + columns.size()
                            + ".";
        }
        for (int i = 0; detail.isEmpty() && i < types.size(); i++) {
            var wanted = columns.get(i).type();
            if (types.get(i).oid() != wanted.oid()) {
                detail =
                        "Returned type "
                                + TypeNames.format(types.get(i))
                                + " at ordinal position "
                                + (i + 1)
                                + ", but query expects "
                                + TypeNames.format(wanted)
                                + ".";
            }
        }
        if (!detail.isEmpty()) {
            throw SqlErrors.typeMismatch(
                            "function return row and query-specified return row do not match")
                    .withDetail(detail);
        }
    }

    static SqlException notAnObject(String function, JsonSource source) {
        return SqlErrors.invalidParameter(
                "cannot call "
                        + function
                        + (source.kind() == Kind.ARRAY ? " on an array" : " on a scalar"));
    }

    private static @Nullable Object record(
            CallSite call, String function, @Nullable Object base, @Nullable Object json) {
        var maker = new FromJson(call);
        var columns = columns(call, call.resultType(), maker, function, base);
        if (json == null) {
            return base;
        }
        var source = JsonSource.of(json);

        if (source.kind() != Kind.OBJECT) {
            throw notAnObject("populate_composite", source);
        }
        var row = maker.row(source, call.resultType().oid(), columns, (PgRecord) base);
        return call.checked(call.resultType(), row);
    }

    private static Iterator<@Nullable Object> rows(
            CallSite call, String function, @Nullable Object base, @Nullable Object json) {
        var maker = new FromJson(call);
        var columns = columns(call, call.resultType(), maker, function, base);
        if (json == null) {
            return Collections.emptyIterator();
        }
        var source = JsonSource.of(json);
        if (source.kind() != Kind.ARRAY) {
            boolean isText = function.startsWith("json_");
            var what =
                    !isText
                            ? "a non-array"
                            : source.kind() == Kind.OBJECT ? "an object" : "a scalar";
            throw SqlErrors.invalidParameter("cannot call " + function + " on " + what);
        }
        return source.elements().stream()
                .<@Nullable Object>map(element -> {
                    if (element.kind() != Kind.OBJECT) {
                        throw SqlErrors.invalidParameter(
                                "argument of " + function + " must be an array of objects");
                    }
                    var row = maker.row(element, call.resultType().oid(), columns, (PgRecord) base);
                    return call.checked(call.resultType(), row);
                })
                .iterator();
    }
}
