package dev.mainstay.jepsen.compat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Texts of extreme values: empty, least, greatest, long and deep. Each is legal for some type.
final class ExtremeLiterals {

    private static final String FIXED =
            """
            0 -32768 32767 -2147483648 4294967295 -9223372036854775808 18446744073709551615 NaN \
            Infinity -Infinity -0 5e-324 1.7976931348623157e308 1e-45 1e-16383 t {} [] empty (,) \
            {(,)} [-2147483648,2147483647) [-infinity,infinity] -92233720368547758.08 24:00:00 \
            24:00:00-15:59 5874897-12-31 294276-12-31T23:59:59.999999 4714-11-24BC P178956970Y \
            ::/0 255.255.255.255 ff:ff:ff:ff:ff:ff ffffffff-ffff-ffff-ffff-ffffffffffff \
            FFFFFFFF/FFFFFFFF (4294967295,65535) 1:999999999999999999:1,2 =r/postgres $ (,,)\
            """;

    private ExtremeLiterals() {}

    /// @param length about how many characters a long text has
    static List<String> draw(Random random, int length) {
        var texts = new ArrayList<>(List.of(FIXED.split(" ", -1)));
        int items = length / 10 + random.nextInt(length / 10);
        texts.add("");
        texts.add("\\\t\n\r\"'😀 ".repeat(items));
        texts.add(joined(length, "", _ -> Character.toString('a' + random.nextInt(26))));
        texts.add(joined(length, "", _ -> Integer.toString(random.nextInt(2))));
        texts.add(
                "9".repeat(Math.min(length, 131_072)) + "." + "9".repeat(Math.min(length, 16_383)));
        texts.add(joined(items, " ", i -> "w%d:%d".formatted(i, 1 + random.nextInt(16_383))));
        texts.add(joined(items, "|", i -> "w" + i));
        texts.add(joined(items, ",", i -> "k%d=>%d".formatted(i, random.nextInt())));
        texts.add("{" + joined(items, ",", i -> "\"k%d\":[]".formatted(i)) + "}");
        texts.add("{" + joined(items, ",", i -> "[%d,%d)".formatted(3 * i, 3 * i + 1)) + "}");
        texts.add("[a," + "b".repeat(length) + "]");
        texts.add("(a," + nested("[", "", "]", 1000) + ",$" + "+1".repeat(4999) + ")");
        texts.add(nested("[", "", "]", 1000));
        texts.add(nested("{\"a\":", "1", "}", 1000));
        texts.add("$" + "+1".repeat(4999));
        texts.add("$" + nested("?(exists(@", "", "))", 1 + random.nextInt(1600)));
        texts.add(nested("a<->(", "a", ")", 10_000));
        texts.add(nested("!(a&", "a", ")", 5000));
        Collections.shuffle(texts, random);
        return texts;
    }

    private static String joined(int count, String separator, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(separator));
    }

    private static String nested(String before, String inside, String after, int levels) {
        return before.repeat(levels) + inside + after.repeat(levels);
    }
}
