package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// OVERLAPS: tests whether two periods share an instant. A period's two ends may be in any order,
/// one may be null, and the later one is exclusive.
final class OverlapsFunctions {

    /// Computes the end of a period from its start and its length.
    private interface End {
        Object of(CallSite call, Object start, Object length);
    }

    private OverlapsFunctions() {}

    static void register(Builtins builtins) {
        var time = Types.get(Oids.TIME).codec();
        var timestamp = Types.get(Oids.TIMESTAMP).codec();
        add(builtins, "overlaps_time", time);
        add(builtins, "overlaps_timetz", Types.get(Oids.TIMETZ).codec());
        add(builtins, "overlaps_timestamp", timestamp);
        End timeEnd = (_, a, b) -> DateArithmetic.ofDay(micros(a) + DateArithmetic.added(b));
        End timestampEnd = (_, a, b) -> DateArithmetic.add(micros(a), interval(b), null);
        End zonedEnd = (call, a, b) -> DateArithmetic.add(micros(a), interval(b), zone(call));
        withLengths(builtins, new int[] {1309, 1310, 1311}, time, timeEnd);
        withLengths(builtins, new int[] {2042, 2043, 2044}, timestamp, timestampEnd);
        withLengths(builtins, new int[] {1305, 1306, 1307}, timestamp, zonedEnd);
    }

    private static void add(Builtins builtins, String name, Codec codec) {
        builtins.many(name, (_, a) -> overlap(codec, a[0], a[1], a[2], a[3]));
    }

    /// Registers the forms of OVERLAPS that take a length instead of an end.
    ///
    /// @param oids the functions in which both periods, only the second, and only the first have a
    ///   length
    private static void withLengths(Builtins builtins, int[] oids, Codec codec, End end) {
        for (int i = 0; i < oids.length; i++) {
            boolean isFirstLength = i != 1;
            boolean isSecondLength = i != 2;
            builtins.many(
                    "#" + oids[i],
                    (call, a) ->
                            overlap(
                                    codec,
                                    a[0],
                                    isFirstLength ? end(end, call, a[0], a[1]) : a[1],
                                    a[2],
                                    isSecondLength ? end(end, call, a[2], a[3]) : a[3]));
        }
    }

    private static @Nullable Object end(
            End end, CallSite call, @Nullable Object start, @Nullable Object length) {
        return start == null || length == null ? null : end.of(call, start, length);
    }

    private static @Nullable Boolean overlap(
            Codec codec,
            @Nullable Object start1,
            @Nullable Object end1,
            @Nullable Object start2,
            @Nullable Object end2) {
        var from1 = earlier(codec, start1, end1);
        var from2 = earlier(codec, start2, end2);
        if (from1 == null || from2 == null) {
            return null;
        }
        var to1 = later(codec, start1, end1);
        var to2 = later(codec, start2, end2);
        int order = codec.compare(from1, from2);
        if (order == 0) {
            return (to1 == null || to2 == null) ? null : true;
        }
        var end = order > 0 ? to2 : to1;
        var start = order > 0 ? from1 : from2;
        if (end != null && codec.compare(start, end) < 0) {
            return true;
        }
        return (to1 == null || to2 == null) ? null : false;
    }

    /// Returns the earlier value, or the non-null value if the other is null.
    private static @Nullable Object earlier(Codec codec, @Nullable Object a, @Nullable Object b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return codec.compare(a, b) > 0 ? b : a;
    }

    private static @Nullable Object later(Codec codec, @Nullable Object a, @Nullable Object b) {
        if (a == null || b == null) {
            return null;
        }
        return codec.compare(a, b) > 0 ? a : b;
    }
}
