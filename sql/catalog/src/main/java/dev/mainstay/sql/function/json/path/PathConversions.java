package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.format.StandardDateTime;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.JsonWriter;
import dev.mainstay.sql.type.json.path.JsonPath.Conversion;
import dev.mainstay.sql.type.time.SecondsPrecision;
import dev.mainstay.sql.type.time.Timestamps;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// The methods of path items that convert to an SQL type, as `.integer()` and `.date()`.
final class PathConversions {

    private static final int MAX_DIGITS = 1000;
    private static final int MAX_SECONDS_PRECISION = 6;

    private final Conversion method;
    private final PathExecution run;

    PathConversions(Conversion method, PathExecution run) {
        this.method = method;
        this.run = run;
    }

    PathItem apply(PathItem item) {
        return switch (method.target()) {
            case BIGINT -> whole(item, Oids.INT8);
            case INTEGER -> whole(item, Oids.INT4);
            case NUMBER, DECIMAL -> decimal(item);
            case BOOLEAN -> PathItem.of(Json.of(truth(item)));
            case STRING -> PathItem.of(string(item));
            case DATE -> time(item, Oids.DATE);
            case TIME -> time(item, Oids.TIME);
            case TIME_TZ -> time(item, Oids.TIMETZ);
            case TIMESTAMP -> time(item, Oids.TIMESTAMP);
            case TIMESTAMP_TZ -> time(item, Oids.TIMESTAMPTZ);
        };
    }

    private SqlException notApplicable(String kinds) {
        return PathErrors.method(SqlState.NON_NUMERIC_SQL_JSON_ITEM, method.name(), kinds);
    }

    private String text(PathItem item, String kinds) {
        return switch (item) {
            case PathItem.Value(Json.Numeral(var value)) -> value.toString();
            case PathItem.Value(Json.Text(var value)) -> value;
            default -> throw notApplicable(kinds);
        };
    }

    private SqlException invalid(String text, int type) {
        return new SqlException(
                SqlState.NON_NUMERIC_SQL_JSON_ITEM,
                "argument \"%s\" of jsonpath item method .%s() is invalid for type %s"
                        .formatted(text, method.name(), TypeNames.format(Types.get(type))));
    }

    /// Reads a text as a value of a type. Returns null if the text is not valid.
    private static @Nullable Object read(String text, int type, int typmod) {
        try {
            return Types.get(type).codec().parse(text, typmod, Formats.DEFAULT);
        } catch (SqlException e) {
            if (!e.code().startsWith("22")) {
                throw e;
            }
            return null;
        }
    }

    private PathItem whole(PathItem item, int type) {
        var text = text(item, "a string or numeric value");
        var rounded =
                item instanceof PathItem.Value(Json.Numeral(var value))
                        ? value.toScale(0, RoundingMode.HALF_UP).toString()
                        : text;
        if (!(read(rounded, type, -1) instanceof Number number)) {
            throw invalid(text, type);
        }
        return PathItem.of(Json.of(number.longValue()));
    }

    private PathItem decimal(PathItem item) {
        var text = text(item, "a string or numeric value");
        if (read(text, Oids.NUMERIC, -1) instanceof Numeric special && !special.isFinite()) {
            throw new SqlException(
                    SqlState.NON_NUMERIC_SQL_JSON_ITEM,
                    "NaN or Infinity is not allowed for jsonpath item method ."
                            + method.name()
                            + "()");
        }
        if (!(read(text, Oids.NUMERIC, numericTypmod()) instanceof Numeric number)) {
            throw invalid(text, Oids.NUMERIC);
        }
        return PathItem.of(new Json.Numeral(number));
    }

    private int numericTypmod() {
        var arguments = method.arguments();
        if (arguments.isEmpty()) {
            return -1;
        }
        int precision = arguments.getFirst();
        int scale = arguments.size() == 2 ? arguments.getLast() : 0;
        if (precision < 1 || precision > MAX_DIGITS) {
            throw SqlErrors.invalidParameter(
                    "NUMERIC precision " + precision + " must be between 1 and 1000");
        }
        if (Math.abs(scale) > MAX_DIGITS) {
            throw SqlErrors.invalidParameter(
                    "NUMERIC scale " + scale + " must be between -1000 and 1000");
        }
        return (precision << 16 | (scale & 0x7ff)) + Integer.BYTES;
    }

    private boolean truth(PathItem item) {
        if (item instanceof PathItem.Value(Json.Bool(boolean value))) {
            return value;
        }
        var text = text(item, "a boolean, string, or numeric value");
        boolean isNumber = item instanceof PathItem.Value(Json.Numeral _);
        var value =
                text.equals(text.strip()) ? read(text, isNumber ? Oids.INT4 : Oids.BOOL, -1) : null;
        if (value == null) {
            throw invalid(text, Oids.BOOL);
        }
        return value instanceof Integer number ? number != 0 : (boolean) value;
    }

    private Json string(PathItem item) {
        var json = PathFunctions.json(item);
        return switch (json) {
            case Json.Text _ -> json;
            case Json.Numeral _, Json.Bool _ -> new Json.Text(JsonWriter.write(json));
            default -> throw notApplicable("a boolean, string, numeric, or datetime value");
        };
    }

    private PathItem time(PathItem item, int type) {
        var state = SqlState.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION;
        if (!(item instanceof PathItem.Value(Json.Text(var text)))) {
            throw PathErrors.method(state, method.name(), "a string");
        }
        var found = PathMethods.recognized(text);
        var moment = found == null ? null : converted(found, type);
        if (moment == null) {
            throw new SqlException(
                    state, method.name() + " format is not recognized: \"" + text + "\"");
        }
        return new PathItem.DateTime(method.arguments().isEmpty() ? moment : rounded(moment));
    }

    /// Converts a date or time to another type. Returns null if the value lacks the needed parts.
    private @Nullable StandardDateTime converted(StandardDateTime moment, int type) {
        int from = moment.type();
        if (from == type) {
            return moment;
        }
        boolean isTime = DateTimeOrder.isTime(type);
        if (isTime ? from == Oids.DATE : DateTimeOrder.isTime(from)) {
            return null;
        }
        if (from == Oids.TIMESTAMPTZ || (from == Oids.TIMESTAMP && type != Oids.TIMESTAMPTZ)) {
            return ofTimestamp(moment, type);
        }
        if (from == Oids.TIMETZ) {
            DateTimeOrder.requireZone(from, type, run);
            return new StandardDateTime(type, ((TimeTz) moment.value()).micros(), 0);
        }
        var value = DateTimeOrder.cast(moment, type, run);
        if (type != Oids.TIMESTAMPTZ) {
            return new StandardDateTime(type, value, 0);
        }
        // The item keeps its local time, even one that the change to summer time skips.
        long local = (long) DateTimeOrder.cast(moment, Oids.TIMESTAMP, run);
        return new StandardDateTime(
                type, value, (int) ((local - (long) value) / Timestamps.SECOND));
    }

    private int offsetAt(long timestamp) {
        return Timestamps.span(run.call.env().formats().timeZone(), timestamp).offset();
    }

    private @Nullable StandardDateTime ofTimestamp(StandardDateTime moment, int type) {
        boolean isZoned = moment.type() == Oids.TIMESTAMPTZ;
        if (isZoned && type != Oids.TIMETZ) {
            DateTimeOrder.requireZone(moment.type(), type, run);
        }
        int offset = isZoned ? offsetAt((long) moment.value()) : 0;
        long local = (long) moment.value() + offset * Timestamps.SECOND;
        long time = Math.floorMod(local, Timestamps.DAY);
        return switch (type) {
            case Oids.DATE -> new StandardDateTime(type, Timestamps.toDate(local), 0);
            case Oids.TIME -> new StandardDateTime(type, time, 0);
            case Oids.TIMETZ ->
                    isZoned ? new StandardDateTime(type, new TimeTz(time, -offset), offset) : null;
            default -> new StandardDateTime(type, local, 0);
        };
    }

    private StandardDateTime rounded(StandardDateTime moment) {
        int precision = Math.min(method.arguments().getFirst(), MAX_SECONDS_PRECISION);
        Object value;
        if (moment.value() instanceof TimeTz(long time, int zone)) {
            value = new TimeTz(SecondsPrecision.time(time, precision), zone);
        } else if (moment.type() == Oids.TIME) {
            value = SecondsPrecision.time((long) moment.value(), precision);
        } else {
            value = SecondsPrecision.timestamp((long) moment.value(), precision);
        }
        return new StandardDateTime(moment.type(), value, moment.offset());
    }
}
