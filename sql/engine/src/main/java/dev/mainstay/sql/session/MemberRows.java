package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The encoding in which one member sends rows of a system view to another. Members may run
/// different builds, so each value carries its column name. An unknown type tag fails the decoding.
public final class MemberRows {

    private MemberRows() {}

    public static byte[] encode(List<Map<String, @Nullable Object>> rows) {
        var out = new ByteSink(256 * (rows.size() + 1)).varint(rows.size());
        for (var row : rows) {
            var known = new HashMap<>(row);
            known.values().removeIf(value -> value == null);
            out.varint(known.size());
            known.forEach((name, value) -> {
                out.text(name);
                write(out, value);
            });
        }
        return out.toByteArray();
    }

    private static void write(ByteSink out, @Nullable Object value) {
        switch (value) {
            case Integer number -> out.int8('i').int32(number);
            case Long number -> out.int8('l').int64(number);
            case Double number -> out.int8('d').int64(Double.doubleToLongBits(number));
            case Short number -> out.int8('s').int32(number);
            case Boolean flag -> out.int8('b').int8(flag ? 1 : 0);
            case String text -> out.int8('t').text(text);
            case null, default -> throw new IllegalArgumentException("not to be told: " + value);
        }
    }

    /// Returns no rows for the empty reply of a member that has not answered.
    public static List<Map<String, @Nullable Object>> decode(byte[] told) {
        var in = new ByteSource(told);
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (long i = told.length == 0 ? 0 : in.varint(); i > 0; i--) {
            var row = new HashMap<String, @Nullable Object>();
            for (long k = in.varint(); k > 0; k--) {
                row.put(in.text(), read(in));
            }
            rows.add(row);
        }
        return rows;
    }

    /// Asks all members, and returns the rows of those that answer in time.
    public static List<Map<String, @Nullable Object>> ofAllMembers(
            Cluster cluster, MemberRequest request) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        cluster.ask(request).values().forEach(reply -> rows.addAll(decode(reply)));
        return rows;
    }

    private static Object read(ByteSource in) {
        int kind = in.int8();
        return switch (kind) {
            case 'i' -> in.int32();
            case 'l' -> in.int64();
            case 'd' -> Double.longBitsToDouble(in.int64());
            case 's' -> (short) in.int32();
            case 'b' -> in.flag();
            case 't' -> in.text();
            default -> throw in.malformed("unknown kind of value: " + kind);
        };
    }

    /// Returns the role of a `pg_stat_activity` row.
    public static @Nullable Role roleOf(
            Map<String, ? extends @Nullable Object> row, CatalogView catalog) {
        return row.get("usesysid") instanceof Long oid ? catalog.role(oid.intValue()) : null;
    }
}
