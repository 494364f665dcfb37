package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Aggregate;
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

/// The aggregates that build JSON, such as `json_agg`.
final class JsonAggregates {

    private static final int JSON_AGG = 3175;
    private static final int JSON_OBJECT_AGG = 3197;
    private static final int JSONB_AGG = 3267;
    private static final int JSONB_OBJECT_AGG = 3270;
    private static final long VALUE_BYTES = 64;

    private JsonAggregates() {}

    static void register(Builtins builtins) {
        builtins.aggregate(JSON_AGG, TextArray::new)
                .aggregate(JSON_OBJECT_AGG, TextObject::new)
                .aggregate(JSONB_AGG, ValueArray::new)
                .aggregate(JSONB_OBJECT_AGG, ValueObject::new);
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

        TextArray(CallSite call) {
            this.call = call;
            writer = new ToJsonText(call);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var out = writer.out();
            var value = arguments[0];
            if (out.isEmpty()) {
                out.append('[');
            } else {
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

        TextObject(CallSite call) {
            this.call = call;
            writer = new ToJsonText(call);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var key = arguments[0];
            if (key == null) {
                throw noName();
            }
            var out = writer.out();
            out.append(out.isEmpty() ? "{ " : ", ");
            JsonWriter.quote(out, ToJsonText.key(key, call.argumentType(0), call));
            out.append(" : ");
            writer.append(arguments[1], call.argumentType(1), false);
        }

        @Override
        public @Nullable Object result() {
            return writer.out().isEmpty() ? null : writer.finish(" }");
        }

        @Override
        public long bytes() {
            return writer.out().length();
        }
    }

    private static final class ValueArray implements Aggregate.State {

        private final CallSite call;
        private final List<Json> values = new CheckedList<>();
        private long bytes;

        ValueArray(CallSite call) {
            this.call = call;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var value = ToJson.of(arguments[0], call.argumentType(0), call);
            bytes += sizeOf(value);
            ValueLimit.check(bytes);
            values.add(value);
        }

        @Override
        public @Nullable Object result() {
            return values.isEmpty() ? null : new Json.Array(values.toArray(Json[]::new));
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

        ValueObject(CallSite call) {
            this.call = call;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var key = arguments[0];
            if (key == null) {
                throw noName();
            }
            keys.add(ToJsonText.key(key, call.argumentType(0), call));
            var value = ToJson.of(arguments[1], call.argumentType(1), call);
            bytes += VALUE_BYTES + keys.getLast().length() + sizeOf(value);
            ValueLimit.check(bytes);
            values.add(value);
        }

        @Override
        public @Nullable Object result() {
            return keys.isEmpty() ? null : JsonReader.members(keys, values);
        }

        @Override
        public long bytes() {
            return bytes;
        }
    }
}
