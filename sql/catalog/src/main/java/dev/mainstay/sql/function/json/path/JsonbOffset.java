package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericCodec;
import dev.mainstay.sql.type.Texts;
import java.nio.ByteBuffer;

/// Computes the offset of an object in PostgreSQL's storage format of a jsonb. `keyvalue()` uses it
/// as the object's id.
final class JsonbOffset {

    private static final int ENTRY = 4;
    private static final int SHORT_SCALE_MAX = 63;
    private static final int SHORT_WEIGHT_MAX = 63;
    private static final int SHORT_WEIGHT_MIN = -64;

    private final Json wanted;
    private int found = -1;

    private JsonbOffset(Json wanted) {
        this.wanted = wanted;
    }

    /// Returns a copy in which each object is one Java object, as [#of] needs. A stored value makes
    /// a new one at each access.
    static Json withIdentities(Json value) {
        return switch (value) {
            case Json.Array array -> Json.Array.unlimited(withIdentities(array.elements()));
            case Json.Members members ->
                    Json.Members.unlimited(members.keys(), withIdentities(members.values()));
            case Json.Null _, Json.Bool _, Json.Numeral _, Json.Text _ -> value;
        };
    }

    private static Json[] withIdentities(Json[] values) {
        var copies = values.clone();
        for (int i = 0; i < copies.length; i++) {
            copies[i] = withIdentities(values[i]);
        }
        return copies;
    }

    /// Returns the offset of `wanted` in `root` in bytes, or 0 if `root` does not contain it.
    static int of(Json wanted, Json root) {
        var place = new JsonbOffset(wanted);
        place.end(root, 0);
        return Math.max(place.found, 0);
    }

    /// Returns the end offset of a value that begins at `from`, or after the padding that aligns
    /// it.
    @SuppressWarnings("ReferenceEquality")
    private int end(Json value, int from) {
        if (found >= 0) {
            return from;
        }
        return switch (value) {
            case Json.Null _, Json.Bool _ -> from;
            case Json.Text text -> from + Texts.byteLength(text.value());
            case Json.Numeral number -> aligned(from) + size(number.value());
            case Json.Array array -> {
                int at = aligned(from) + ENTRY + array.size() * ENTRY;
                for (var element : array.elements()) {
                    at = end(element, at);
                }
                yield at;
            }
            case Json.Members members -> {
                // Compare by identity: an equal object may occur elsewhere.
                if (members == wanted) {
                    found = aligned(from);
                }
                int at = aligned(from) + ENTRY + members.size() * 2 * ENTRY;
                for (var key : members.keys()) {
                    at += Texts.byteLength(key);
                }
                for (var element : members.values()) {
                    at = end(element, at);
                }
                yield at;
            }
        };
    }

    private static int aligned(int at) {
        return (at + ENTRY - 1) / ENTRY * ENTRY;
    }

    /// Returns the stored size of a numeric, including its length and its header, which is shorter
    /// for common numbers.
    private static int size(Numeric value) {
        var binary = ByteBuffer.wrap(new NumericCodec().encode(value));
        int groups = binary.getShort();
        int weight = binary.getShort();
        boolean isShort =
                value.scale() <= SHORT_SCALE_MAX
                        && weight >= SHORT_WEIGHT_MIN
                        && weight <= SHORT_WEIGHT_MAX;
        return ENTRY + (isShort ? 2 : 4) + groups * 2;
    }
}
