package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aggregates that build JSON, such as `json_agg`. The strict ones skip NULL values.
final class JsonAggregates {

    private static final long VALUE_BYTES = 64;

    private JsonAggregates() {}

    static void register(Builtins builtins) {
        for (boolean isStrict : new boolean[] {false, true}) {
            var strict = isStrict ? "_strict" : "";
            builtins.aggregate(oid("json_agg" + strict), call -> new TextArray(call, isStrict))
                    .aggregate(oid("jsonb_agg" + strict), call -> new ValueArray(call, isStrict));
            for (boolean isUnique : new boolean[] {false, true}) {
                var name = "_object_agg" + (isUnique ? "_unique" : "") + strict;
                builtins.aggregate(
                                oid("json" + name),
                                call -> new TextObject(call, isStrict, isUnique))
                        .aggregate(
                                oid("jsonb" + name),
                                call -> new ValueObject(call, isStrict, isUnique));
            }
        }
    }

    private static int oid(String name) {
        return BuiltInProcedures.named(name).getFirst().oid();
    }

    private static SqlException noName() {
        return SqlErrors.invalidParameter("field name must not be null");
    }

    private static long sizeOf(Json value) {
        Interrupts.check();
        var binary = value.binary();
        if (binary != null) {
            return VALUE_BYTES + binary.heapBytes();
        }
        return switch (value) {
            case Json.Text text -> VALUE_BYTES + text.value().length();
            case Json.Array array -> VALUE_BYTES + sizeOf(array.elements());
            case Json.Members members ->
                    VALUE_BYTES * (1 + members.size()) + sizeOf(members.values());
            case Json.Null _, Json.Bool _, Json.Numeral _ -> VALUE_BYTES;
        };
    }

    private static long sizeOf(Json[] values) {
        long bytes = 0;
        for (var value : values) {
            bytes += sizeOf(value);
        }
        return bytes;
    }

    /// Builds a json array as text. An element that is an array or a row begins a new line.
    private static final class TextArray implements Aggregate.State {

        private final CallSite call;
        private final ToJsonText writer;
        private final boolean isStrict;

        TextArray(CallSite call, boolean isStrict) {
            this.isStrict = isStrict;
            this.call = call;
            writer = new ToJsonText(call);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var out = writer.out();
            var value = arguments[0];
            if (out.isEmpty()) {
                out.append('[');
            }
            if (value == null && isStrict) {
                return;
            }
            if (out.length() > 1) {
                boolean isContainer = value instanceof PgRecord || value instanceof PgArray;
                out.append(isContainer ? ", \n " : ", ");
            }
            writer.append(value, call.argumentType(0), false);
        }

        @Override
        public @Nullable Object result() {
            return writer.out().isEmpty() ? null : writer.finish("]");
        }

        @Override
        public long bytes() {
            return writer.out().length();
        }
    }

    private static final class TextObject implements Aggregate.State {

        private final CallSite call;
        private final ToJsonText writer;
        private final boolean isStrict;
        private final ObjectKeyCheck unique;

        /// Whether PostgreSQL 15 lacks the aggregate. Later versions have another error for a null
        /// key.
        private final boolean isNewer;

        TextObject(CallSite call, boolean isStrict, boolean isUnique) {
            isNewer = isStrict || isUnique;
            this.isStrict = isStrict;
            unique = new ObjectKeyCheck(isUnique, true);
            this.call = call;
            writer = new ToJsonText(call);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var key = arguments[0];
            if (key == null) {
                throw isNewer
                        ? SqlErrors.nullNotAllowed("null value not allowed for object key")
                        : noName();
            }
            var out = writer.out();
            out.append(out.isEmpty() ? "{ " : "");
            var name = ToJsonText.key(key, call.argumentType(0), call);
            unique.add(name);
            if (arguments[1] == null && isStrict) {
                return;
            }
            JsonWriter.quote(out.append(out.length() > 2 ? ", " : ""), name);
            out.append(" : ");
            writer.append(arguments[1], call.argumentType(1), false);
        }

        @Override
        public @Nullable Object result() {
            return writer.out().isEmpty() ? null : writer.finish(" }");
        }

        @Override
        public long bytes() {
            return writer.out().length() + unique.bytes();
        }
    }

    private static final class ValueArray implements Aggregate.State {

        private final CallSite call;
        private final List<Json> values = new CheckedList<>();
        private long bytes;
        private final boolean isStrict;
        private boolean hasRows;

        ValueArray(CallSite call, boolean isStrict) {
            this.isStrict = isStrict;
            this.call = call;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            hasRows = true;
            if (arguments[0] == null && isStrict) {
                return;
            }
            var value = ToJson.of(arguments[0], call.argumentType(0), call);
            bytes += sizeOf(value);
            ValueLimit.check(bytes);
            values.add(value);
        }

        @Override
        public @Nullable Object result() {
            return !hasRows ? null : new Json.Array(values.toArray(Json[]::new));
        }

        @Override
        public long bytes() {
            return bytes;
        }
    }

    private static final class ValueObject implements Aggregate.State {

        private final CallSite call;
        private final List<String> keys = new CheckedList<>();
        private final List<Json> values = new CheckedList<>();
        private long bytes;
        private final boolean isStrict;
        private final ObjectKeyCheck unique;
        private boolean hasRows;

        ValueObject(CallSite call, boolean isStrict, boolean isUnique) {
            this.isStrict = isStrict;
            unique = new ObjectKeyCheck(isUnique, false);
            this.call = call;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var key = arguments[0];
            if (key == null) {
                throw noName();
            }
            hasRows = true;
            var name = ToJsonText.key(key, call.argumentType(0), call);
            unique.add(name);
            if (arguments[1] == null && isStrict) {
                return;
            }
            var value = ToJson.of(arguments[1], call.argumentType(1), call);
            // For jsonb, PostgreSQL also leaves out a JSON null.
            if (value instanceof Json.Null && isStrict) {
                return;
            }
            keys.add(name);
            bytes += VALUE_BYTES + keys.getLast().length() + sizeOf(value);
            ValueLimit.check(bytes);
            values.add(value);
        }

        @Override
        public @Nullable Object result() {
            return !hasRows ? null : JsonReader.members(keys, values);
        }

        @Override
        public long bytes() {
            return bytes + unique.bytes();
        }
    }
}
