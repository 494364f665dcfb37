package dev.mainstay.client;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.SqlStatement;
import dev.mainstay.client.proto.SqlValue;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A statement with the values of its parameters `$1`, `$2` and so on. Immutable.
///
/// A value is null, of a class that [SqlRow] returns, a `Short`, `BigInteger`, [Bytes], `Instant`,
/// `ZonedDateTime`, `Duration` or enum constant, or an array or collection of these. A `String` is
/// like a quoted literal: it can stand for a value of any type, such as `jsonb`.
public final class SqlCommand {

    /// The oids of the types that parameters of these classes have.
    private static final Map<Class<?>, Integer> TYPES =
            Map.ofEntries(
                    Map.entry(Boolean.class, 16),
                    Map.entry(Long.class, 20),
                    Map.entry(Byte.class, 21),
                    Map.entry(Short.class, 21),
                    Map.entry(Integer.class, 23),
                    Map.entry(Float.class, 700),
                    Map.entry(Double.class, 701),
                    Map.entry(LocalDate.class, 1082),
                    Map.entry(LocalTime.class, 1083),
                    Map.entry(LocalDateTime.class, 1114),
                    Map.entry(Instant.class, 1184),
                    Map.entry(OffsetDateTime.class, 1184),
                    Map.entry(ZonedDateTime.class, 1184),
                    Map.entry(Duration.class, 1186),
                    Map.entry(Period.class, 1186),
                    Map.entry(OffsetTime.class, 1266),
                    Map.entry(BigDecimal.class, 1700),
                    Map.entry(BigInteger.class, 1700),
                    Map.entry(UUID.class, 2950));

    /// A node takes 16 MiB, and the rest of a request needs some room.
    private static final int BYTES_MAX = (16 << 20) - (16 << 10);

    private final SqlStatement wire;

    private SqlCommand(SqlStatement wire) {
        this.wire = wire;
    }

    /// @throws IllegalArgumentException if a value has an unsupported class, or if the statement
    ///   and its values exceed 16 MB
    public static SqlCommand of(String text, @Nullable Object... parameters) {
        var statement = SqlStatement.newBuilder().setText(text);
        for (var parameter :
                Objects.requireNonNull(parameters, "pass a single NULL as (Object) null")) {
            statement.addParameters(value(parameter));
        }
        var wire = statement.build();
        if (wire.getSerializedSize() > BYTES_MAX) {
            throw new IllegalArgumentException("a statement and its values exceed 16 MB");
        }
        return new SqlCommand(wire);
    }

    static List<SqlCommand> each(String text, List<? extends List<?>> parameters) {
        return parameters.stream().map(values -> of(text, values.toArray())).toList();
    }

    SqlStatement wire() {
        return wire;
    }

    private static SqlValue.Builder value(@Nullable Object value) {
        var wire = SqlValue.newBuilder();
        if (value == null) {
            return wire;
        }
        if (value instanceof byte[] bytes) {
            return wire.setBinary(ByteString.copyFrom(bytes));
        }
        if (value instanceof Bytes bytes) {
            return wire.setBinary(bytes.wire());
        }
        return wire.setText(text(value)).setTypeOid(TYPES.getOrDefault(value.getClass(), 0));
    }

    private static String text(Object value) {
        if (value instanceof LocalDate date) {
            return dated(date, "");
        } else if (value instanceof LocalDateTime time) {
            return dated(time.toLocalDate(), " " + time.toLocalTime());
        } else if (value instanceof OffsetDateTime time) {
            return dated(time.toLocalDate(), " " + time.toOffsetTime());
        } else if (value instanceof ZonedDateTime time) {
            return text(time.toOffsetDateTime());
        } else if (value.equals(Instant.MAX) || value.equals(Instant.MIN)) {
            return value.equals(Instant.MAX) ? "infinity" : "-infinity";
        } else if (value instanceof Instant time) {
            return text(time.atOffset(ZoneOffset.UTC));
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (value instanceof byte[] bytes) {
            return "\\x" + HexFormat.of().formatHex(bytes);
        } else if (value instanceof Bytes bytes) {
            return text(bytes.toArray());
        } else if (isArray(value)) {
            return array(value instanceof Collection<?> elements ? elements.toArray() : value);
        } else if (value instanceof CharSequence
                || value instanceof Character
                || TYPES.containsKey(value.getClass())) {
            return value.toString();
        }
        throw new IllegalArgumentException("a parameter cannot be a " + value.getClass().getName());
    }

    private static String dated(LocalDate date, String time) {
        if (date.equals(LocalDate.MAX) || date.equals(LocalDate.MIN)) {
            return date.equals(LocalDate.MAX) ? "infinity" : "-infinity";
        }
        int year = date.getYear();
        return String.format(
                Locale.ROOT,
                "%04d-%02d-%02d%s%s",
                year > 0 ? year : 1 - year,
                date.getMonthValue(),
                date.getDayOfMonth(),
                time,
                year > 0 ? "" : " BC");
    }

    private static boolean isArray(Object value) {
        return value instanceof Collection
                || (value.getClass().isArray() && !(value instanceof byte[]));
    }

    private static String array(Object elements) {
        var joined = new StringJoiner(",", "{", "}");
        for (int i = 0; i < Array.getLength(elements); i++) {
            var element = Array.get(elements, i);
            if (element == null) {
                joined.add("NULL");
            } else if (isArray(element)) {
                joined.add(text(element));
            } else {
                joined.add('"' + text(element).replace("\\", "\\\\").replace("\"", "\\\"") + '"');
            }
        }
        return joined.toString();
    }

    /// Returns the text without the values, which may be secret.
    @Override
    public String toString() {
        return wire.getText();
    }
}
