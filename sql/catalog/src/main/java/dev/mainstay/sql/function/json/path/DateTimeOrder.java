package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.format.StandardDateTime;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.time.Timestamps;
import org.jspecify.annotations.Nullable;

/// Compares date and time items of different types. Items with and without an offset are comparable
/// only if the session's time zone may be used.
final class DateTimeOrder {

    private DateTimeOrder() {}

    /// Compares two items, or returns null if their types are not comparable.
    static @Nullable Integer compare(PathItem.DateTime a, PathItem.DateTime b, PathExecution run) {
        var x = a.moment();
        var y = b.moment();
        boolean isTime = isTime(x.type());
        if (isTime != isTime(y.type())) {
            return null;
        }
        int common = isTime ? Oids.TIMETZ : Oids.TIMESTAMPTZ;
        if (x.type() == y.type()) {
            common = x.type();
        } else if (!isTime && x.type() != common && y.type() != common) {
            common = Oids.TIMESTAMP;
        }
        Codec codec = Types.get(common).codec();
        return codec.compare(cast(x, common, run), cast(y, common, run));
    }

    static boolean isTime(int type) {
        return type == Oids.TIME || type == Oids.TIMETZ;
    }

    /// Throws unless a conversion may use the session's time zone.
    static void requireZone(int from, int type, PathExecution run) {
        if (!run.usesZone) {
            throw SqlErrors.notSupported(
                            "cannot convert value from "
                                    + Types.get(from).name()
                                    + " to "
                                    + Types.get(type).name()
                                    + " without time zone usage")
                    .withHint("Use *_tz() function for time zone support.");
        }
    }

    /// Converts a date or time without an offset to a wider type.
    static Object cast(StandardDateTime moment, int type, PathExecution run) {
        if (moment.type() == type) {
            return moment.value();
        }
        long local =
                moment.type() == Oids.DATE
                        ? Timestamps.ofDate((int) moment.value())
                        : (long) moment.value();
        if (type == Oids.TIMESTAMP) {
            return local;
        }
        requireZone(moment.type(), type, run);
        var formats = run.call.env().formats();
        Zone zone = formats.timeZone();
        if (type == Oids.TIMESTAMPTZ) {
            return Timestamps.fromLocal(local, zone);
        }
        long today =
                Timestamps.toDate(Timestamps.toLocal(formats.readClock(), zone)) * Timestamps.DAY;
        int offset = zone.atLocal(Timestamps.unixSeconds(today + local)).offset();
        return new TimeTz(local, -offset);
    }
}
