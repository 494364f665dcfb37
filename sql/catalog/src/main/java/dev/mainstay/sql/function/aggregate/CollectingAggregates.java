package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.memory.GrowthCheck;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.NestedArrayBuilder;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.sql.type.ValueSize;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `string_agg` and `array_agg`, which concatenate their inputs.
final class CollectingAggregates {

    private static final int REFERENCE = 32;

    private CollectingAggregates() {}

    static void register(Builtins builtins) {
        builtins.aggregate(3538, _ -> new Text())
                .aggregate(3545, _ -> new Binary())
                .aggregate(2335, call -> new Elements(call.argumentType(0)))
                .aggregate(4053, call -> new Nested(call.argumentType(0)));
    }

    private static final class Text implements Aggregate.State {

        private final StringBuilder text = new StringBuilder();
        private boolean isEmpty = true;

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                return;
            }
            var next = (String) arguments[0];
            ValueLimit.check((long) text.length() + next.length());
            if (!isEmpty && arguments[1] != null) {
                text.append((String) arguments[1]);
            }
            text.append(next);
            isEmpty = false;
        }

        @Override
        public @Nullable Object result() {
            return isEmpty ? null : text.toString();
        }

        @Override
        public long bytes() {
            return 2L * text.capacity();
        }
    }

    private static final class Binary implements Aggregate.State {

        private final ByteArrayOutputStream all = new ByteArrayOutputStream();
        private boolean isEmpty = true;

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                return;
            }
            var next = (Bytes) arguments[0];
            ValueLimit.check((long) all.size() + next.length());
            if (!isEmpty && arguments[1] != null) {
                all.writeBytes(((Bytes) arguments[1]).bytes());
            }
            all.writeBytes(next.bytes());
            isEmpty = false;
        }

        @Override
        public @Nullable Object result() {
            return isEmpty ? null : Bytes.wrap(all.toByteArray());
        }

        @Override
        public long bytes() {
            return 2L * all.size();
        }
    }

    private static final class Elements implements Aggregate.State {

        private final PgType type;
        private final List<@Nullable Object> elements = new CheckedList<>();
        private final GrowthCheck room = new GrowthCheck();

        Elements(PgType type) {
            this.type = type;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            room.add(REFERENCE + ValueSize.of(arguments[0]));
            elements.add(arguments[0]);
        }

        @Override
        public @Nullable Object result() {
            return elements.isEmpty() ? null : PgArray.of(type, elements.toArray());
        }

        @Override
        public long bytes() {
            return 64 + room.bytes();
        }
    }

    /// The state of `array_agg` over arrays. The inputs must have the same shape, and the result
    /// has one more dimension.
    private static final class Nested implements Aggregate.State {

        private final NestedArrayBuilder arrays;
        private final GrowthCheck room = new GrowthCheck();

        Nested(PgType type) {
            this.arrays = new NestedArrayBuilder(((ArrayCodec) type.codec()).element());
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            room.add(ValueSize.of(arguments[0]));
            arrays.add(arguments[0]);
        }

        @Override
        public @Nullable Object result() {
            return arrays.size() == 0 ? null : arrays.build();
        }

        @Override
        public long bytes() {
            return 64 + REFERENCE * (long) arrays.size();
        }
    }
}
