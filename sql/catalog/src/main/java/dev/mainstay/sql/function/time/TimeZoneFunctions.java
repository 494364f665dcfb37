package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.now;
import static dev.mainstay.sql.function.time.TimeArguments.timeTz;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Abbreviations;
import dev.mainstay.sql.type.calendar.Zones;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// AT TIME ZONE, and the lists of zones and abbreviations.
final class TimeZoneFunctions {

    private static final List<PgType> NAME_COLUMNS =
            List.of(
                    Types.get(Oids.TEXT),
                    Types.get(Oids.TEXT),
                    Types.get(Oids.INTERVAL),
                    Types.get(Oids.BOOL));

    private static final List<PgType> ABBREVIATION_COLUMNS =
            List.of(Types.get(Oids.TEXT), Types.get(Oids.INTERVAL), Types.get(Oids.BOOL));

    private TimeZoneFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("timestamptz_zone", (_, a, b) -> toLocal(micros(b), () -> named(text(a))))
                .two(
                        "timestamp_zone",
                        (_, a, b) -> toUtc(micros(b), () -> ofLocalTime(text(a), micros(b))))
                .two("timestamptz_izone", (_, a, b) -> toLocal(micros(b), () -> fixed(interval(a))))
                .two("timestamp_izone", (_, a, b) -> toUtc(micros(b), () -> fixed(interval(a))))
                .two(
                        "timetz_zone",
                        (call, a, b) -> {
                            var zone = named(text(a));
                            int offset = zone.at(Timestamps.unixSeconds(now(call))).offset();
                            return move(timeTz(b), -offset);
                        })
                .two(
                        "timetz_izone",
                        (_, a, b) -> move(timeTz(b), -fixed(interval(a)).at(0).offset()))
                .one(
                        "timestamptz_at_local",
                        (call, a) -> toLocal(micros(a), () -> TimeArguments.zone(call)))
                .one(
                        "timestamp_at_local",
                        (call, a) -> toUtc(micros(a), () -> TimeArguments.zone(call)))
                .one(
                        "timetz_at_local",
                        (call, a) -> {
                            var span =
                                    TimeArguments.zone(call).at(Timestamps.unixSeconds(now(call)));
                            return move(timeTz(a), -span.offset());
                        })
                .rows("pg_timezone_names", (call, _) -> names(now(call)))
                .rows("pg_timezone_abbrevs", (call, _) -> abbreviations(now(call)));
    }

    /// Looks a zone up, trying abbreviations first, because some zones are named like one.
    static Zone named(String name) {
        var abbreviation = Abbreviations.find(name.toLowerCase(Locale.ROOT));
        if (abbreviation != null) {
            var zone = abbreviation.zone();
            return zone == null
                    ? Zone.fixed(name, abbreviation.offset(), name)
                    : new Zone(name, at -> meant(abbreviation, at));
        }
        var zone = Zones.find(name);
        if (zone == null) {
            throw SqlErrors.invalidParameter("time zone \"" + name + "\" not recognized");
        }
        return zone;
    }

    /// Resolves a zone like [#named], for a local time. An abbreviation that is defined by a zone
    /// has the meaning that it had when the zone's clocks showed that time.
    private static Zone ofLocalTime(String name, long local) {
        var zone = named(name);
        var defining = whole(name);
        if (defining.name().equals(zone.name())) {
            return zone;
        }
        long utc = Timestamps.fromLocal(local, defining);
        return Zone.fixed(
                name, (int) ((Timestamps.toLocal(utc, zone) - utc) / Timestamps.SECOND), name);
    }

    /// Resolves a zone like [#named], but an abbreviation that is defined by a zone stands for that
    /// whole zone.
    static Zone whole(String name) {
        var abbreviation = Abbreviations.find(name.toLowerCase(Locale.ROOT));
        var zone = abbreviation == null ? null : abbreviation.zone();
        return zone == null ? named(name) : zone;
    }

    /// Returns the abbreviation's offset at the given time. The span covers only that second,
    /// because its real extent is not looked up.
    private static Zone.Span meant(Abbreviations.Abbreviation abbreviation, long at) {
        var span = abbreviation.at(at);
        return new Zone.Span(at, at + 1, span.offset(), span.isDst(), span.abbreviation());
    }

    private static Zone fixed(Interval offset) {
        if (offset.months() != 0 || offset.days() != 0) {
            var text = Types.get(Oids.INTERVAL).codec().format(offset, Formats.DEFAULT);
            throw SqlErrors.invalidParameter(
                    "interval time zone \""
                            + text
                            + "\" must "
                            + (offset.isFinite() ? "not include months or days" : "be finite"));
        }
        return Zone.fixed("", (int) (offset.micros() / Timestamps.SECOND), "");
    }

    /// Converts UTC to local time. The zone is not resolved for an infinite timestamp, so an
    /// invalid zone is then no error.
    private static long toLocal(long timestamp, Supplier<Zone> zone) {
        return Timestamps.isFinite(timestamp)
                ? checked(Timestamps.toLocal(timestamp, zone.get()))
                : timestamp;
    }

    private static long toUtc(long timestamp, Supplier<Zone> zone) {
        return Timestamps.isFinite(timestamp)
                ? Timestamps.fromLocal(timestamp, zone.get())
                : timestamp;
    }

    private static long checked(long timestamp) {
        if (!Timestamps.isValid(timestamp)) {
            throw Timestamps.outOfRange();
        }
        return timestamp;
    }

    private static TimeTz move(TimeTz time, int secondsWest) {
        long moved = time.micros() + (time.secondsWest() - secondsWest) * Timestamps.SECOND;
        return new TimeTz(DateArithmetic.ofDay(moved), secondsWest);
    }

    private static Iterator<@Nullable Object> names(long now) {
        long seconds = Timestamps.unixSeconds(now);
        return Zones.names().stream()
                .<@Nullable Object>map(name -> {
                    var span = named(name, seconds);
                    return row(
                            NAME_COLUMNS,
                            name,
                            span.abbreviation(),
                            seconds(span.offset()),
                            span.isDst());
                })
                .iterator();
    }

    private static Zone.Span named(String name, long seconds) {
        var zone = Zones.find(name);
        return (zone == null ? Zone.UTC : zone).at(seconds);
    }

    private static Iterator<@Nullable Object> abbreviations(long now) {
        long seconds = Timestamps.unixSeconds(now);
        return Abbreviations.all().stream()
                .<@Nullable Object>map(known -> {
                    var span = known.at(seconds);
                    return row(
                            ABBREVIATION_COLUMNS,
                            known.name().toUpperCase(Locale.ROOT),
                            seconds(span.offset()),
                            span.isDst());
                })
                .iterator();
    }

    private static Interval seconds(int seconds) {
        return new Interval(0, 0, seconds * Timestamps.SECOND);
    }

    private static PgRecord row(List<PgType> types, Object... fields) {
        return new PgRecord(Oids.RECORD, types, fields);
    }
}
