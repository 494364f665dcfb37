package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Types;
import java.util.List;

/// Compares and hashes ranges and multiranges. A range does not carry its type, so the class of a
/// bound's value chooses the equality.
final class RangeEquality implements HashableEquality {

    @Override
    public boolean isEqual(Object a, Object b) {
        var left = ranges(a);
        var right = ranges(b);
        boolean isEqual = left.size() == right.size();
        for (int i = 0; isEqual && i < left.size(); i++) {
            isEqual =
                    areEqual(left.get(i).lower(), right.get(i).lower())
                            && areEqual(left.get(i).upper(), right.get(i).upper());
        }
        return isEqual;
    }

    @Override
    public int hash(Object value) {
        int hash = 1;
        for (var range : ranges(value)) {
            hash = 31 * (31 * hash + hashOf(range.lower())) + hashOf(range.upper());
        }
        return hash;
    }

    private static List<PgRange> ranges(Object value) {
        return value instanceof PgMultirange(var ranges) ? ranges : List.of((PgRange) value);
    }

    private static boolean areEqual(PgRange.Bound a, PgRange.Bound b) {
        var value = a.value();
        return a.isInclusive() == b.isInclusive()
                && HashableEquality.areSame(
                        value == null ? PLAIN : equality(value), value, b.value());
    }

    private static int hashOf(PgRange.Bound bound) {
        var value = bound.value();
        return value == null ? 0 : equality(value).hash(value);
    }

    private static HashableEquality equality(Object value) {
        return switch (value) {
            case Double _, Float _ -> FLOAT;
            case Interval _ -> new OfType(Types.get(Oids.INTERVAL));
            case TimeTz _ -> new OfType(Types.get(Oids.TIMETZ));
            case Inet _ -> new OfType(Types.get(Oids.INET));
            default -> PLAIN;
        };
    }
}
