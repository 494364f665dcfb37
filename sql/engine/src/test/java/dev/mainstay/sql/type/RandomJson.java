package dev.mainstay.sql.type;

import dev.mainstay.sql.type.json.JsonReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Makes jsonb values with few distinct scalars, so that values often agree in part. The sizes of
/// containers and strings lie around the limits of the binary form.
public final class RandomJson {

    public static final List<String> KEYS =
            List.of(
                    "",
                    "a",
                    "b",
                    "é",
                    "ab",
                    "0",
                    "😀",
                    "\uFFFDa",
                    "\"\\",
                    "\n\u0001\u007f",
                    "k7",
                    "k16");

    private static final List<String> NUMBERS =
            List.of(
                    "0",
                    "0.00",
                    "1",
                    "1.0",
                    "-1",
                    "-0.050",
                    "999999999999999999",
                    "9223372036854775808",
                    "-9223372036854775808",
                    "-0.0000000000000001",
                    "1e40",
                    "1e-40");

    private static final int[] SIZES = {0, 1, 1, 2, 2, 3, 5, 15, 16, 17, 32, 33, 130};

    private final Random random;

    public RandomJson(long seed) {
        random = new Random(seed);
    }

    public Json next() {
        return value(200);
    }

    /// @param room about how many scalars the value may have
    private Json value(int room) {
        int kind = random.nextInt(room > 0 ? 12 : 6);
        return switch (kind) {
            case 0 -> Json.Null.VALUE;
            case 1 -> Json.of(random.nextBoolean());
            case 2, 3 -> JsonReader.read(NUMBERS.get(random.nextInt(NUMBERS.size())));
            case 4 -> new Json.Text(key());
            case 5 -> new Json.Text(key().repeat(size() * (random.nextInt(20) == 0 ? 16 : 1)));
            default -> container(kind % 2 == 0, room);
        };
    }

    private Json container(boolean isArray, int room) {
        int size = Math.min(size(), room);
        var keys = new ArrayList<String>();
        var values = new ArrayList<Json>();
        for (int i = 0; i < size; i++) {
            keys.add(random.nextInt(8) < size ? "k" + i : key());
            values.add(value(room / (size + 1)));
        }
        return isArray
                ? new Json.Array(values.toArray(Json[]::new))
                : JsonReader.members(keys, values);
    }

    private int size() {
        return SIZES[random.nextInt(SIZES.length)];
    }

    private String key() {
        return KEYS.get(random.nextInt(KEYS.size()));
    }
}
