package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.PgType;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys that a partition holds: FOR VALUES, or DEFAULT.
///
/// @param modulus with `remainder`, the bound of a hash partition; else 0
/// @param values the values of a list partition
/// @param lower with `upper`, the bound of a range partition: a value for each part of the key
public record PartitionBound(
        int modulus, int remainder, List<Datum> values, List<Datum> lower, List<Datum> upper) {
    public static final PartitionBound DEFAULT =
            new PartitionBound(0, 0, List.of(), List.of(), List.of());

    /// What a [Datum] stands for.
    public enum Kind {
        VALUE('v'),
        NULL('n'),
        MINVALUE('-'),
        MAXVALUE('+');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        char letter() {
            return letter;
        }

        static Kind of(char letter) {
            return Stream.of(values())
                    .filter(kind -> kind.letter == letter)
                    .findAny()
                    .orElseThrow();
        }
    }

    /// One value of a bound.
    ///
    /// @param stored the result of `Codec.store` in hexadecimal digits, which no rename changes
    public record Datum(Kind kind, String stored) {
        public static Datum of(@Nullable Object value, PgType type) {
            return value == null
                    ? new Datum(Kind.NULL, "")
                    : new Datum(Kind.VALUE, HexFormat.of().formatHex(type.codec().store(value)));
        }

        /// Returns the value, or the [Kind] of a datum that has none.
        public Object value(PgType type) {
            return kind == Kind.VALUE ? type.codec().load(HexFormat.of().parseHex(stored)) : kind;
        }
    }

    public PartitionBound {
        values = List.copyOf(values);
        lower = List.copyOf(lower);
        upper = List.copyOf(upper);
    }

    public boolean isDefault() {
        return modulus == 0 && values.isEmpty() && lower.isEmpty();
    }
}
