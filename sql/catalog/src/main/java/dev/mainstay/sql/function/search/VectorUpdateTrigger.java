package dev.mainstay.sql.function.search;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The trigger functions `tsvector_update_trigger` and `tsvector_update_trigger_column`. Their
/// arguments name the vector's column, the configuration or its column, and the text columns.
public final class VectorUpdateTrigger {

    private final Env env;
    private final Relation table;

    private VectorUpdateTrigger(Env env, Relation table) {
        this.env = env;
        this.table = table;
    }

    /// Returns the new row with its vector.
    ///
    /// @param isAssigned tells by a column's number whether the statement sets the column
    public static PgRecord call(
            Env env,
            Relation table,
            Trigger trigger,
            @Nullable PgRecord row,
            IntPredicate isAssigned) {
        require(trigger.isForEachRow(), "must be fired for row");
        require(trigger.isBefore(), "must be fired BEFORE event");
        require(row != null, "must be fired for INSERT or UPDATE");
        require(
                trigger.arguments().size() > 2,
                "arguments must be tsvector_field, ts_config, text_field1, ...)");
        return new VectorUpdateTrigger(env, table)
                .update(trigger, Objects.requireNonNull(row), isAssigned);
    }

    private PgRecord update(Trigger trigger, PgRecord row, IntPredicate isAssigned) {
        var arguments = trigger.arguments();
        int target = column(arguments.getFirst(), "tsvector column", "tsvector", Oids.TSVECTOR);
        var regconfig =
                trigger.function() == Trigger.TSVECTOR_UPDATE
                        ? named(arguments.get(1))
                        : fromColumn(arguments.get(1), row);
        var sources =
                arguments.stream()
                        .skip(2)
                        .mapToInt(name ->
                                column(
                                        name,
                                        "column",
                                        "a character",
                                        Oids.TEXT,
                                        Oids.VARCHAR,
                                        Oids.BPCHAR,
                                        Oids.CITEXT))
                        .toArray();
        if (Arrays.stream(sources).noneMatch(isAssigned)) {
            return row;
        }
        var vector = new DocumentVector(env, SearchConfiguration.of(env, regconfig));
        for (int source : sources) {
            if (row.fields()[source - 1] instanceof String text) {
                vector.add(text);
            }
        }
        @Nullable Object[] fields = row.fields().clone();
        fields[target - 1] = vector.build();
        return new PgRecord(row.typeOid(), row.types(), fields);
    }

    /// The name needs its schema, so that the trigger does not depend on the search path.
    private Object named(String name) {
        if (!name.contains(".")) {
            throw SqlErrors.invalidParameter(
                    "text search configuration name \"" + name + "\" must be schema-qualified");
        }
        return SearchConfiguration.named(env, name);
    }

    private Object fromColumn(String name, PgRecord row) {
        var regconfig =
                row.fields()[column(name, "configuration column", "regconfig", Oids.REGCONFIG) - 1];
        if (regconfig == null) {
            throw SqlErrors.nullNotAllowed(
                    "configuration column \"" + name + "\" must not be null");
        }
        return regconfig;
    }

    /// Returns the number of a column, which must have one of some types or a domain over it.
    private int column(String name, String role, String typeName, int... types) {
        var column = table.column(name);
        if (column == null) {
            throw SqlErrors.undefinedColumn(role + " \"" + name + "\" does not exist");
        }
        int base = env.catalog().baseOid(column.type());
        if (Arrays.stream(types).noneMatch(type -> type == base)) {
            throw SqlErrors.typeMismatch("column \"" + name + "\" is not of " + typeName + " type");
        }
        return column.number();
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw SqlErrors.internal("tsvector_update_trigger: " + rule);
        }
    }
}
