package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `hstore`, except those for rows ([HstoreRecords]) and JSON.
public final class HstoreFunctions {

    private HstoreFunctions() {}

    public static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins,
                "hstore_",
                "",
                "hstore_cmp",
                (a, b) -> Types.get(Oids.HSTORE).codec().compare(a, b));
        builtins.one("hstore_version_diag", (_, _) -> 2)
                .two(
                        "hstore_from_text",
                        (_, a, b) ->
                                a == null
                                        ? null
                                        : new Hstore.Builder().add(text(a), (String) b).build())
                .two(
                        "hstore_from_arrays",
                        (_, a, b) -> a == null ? null : zip(array(a), (PgArray) b))
                .one("hstore_from_array", (_, a) -> ofPairs(array(a)))
                .two("hstore_concat", (_, a, b) -> pairs(a).concat(pairs(b)))
                .two("hstore_delete", (_, a, b) -> withoutKeys(pairs(a), Set.of(text(b))))
                .two(
                        "hstore_delete_array",
                        (_, a, b) -> withoutKeys(pairs(a), keys(b).collect(Collectors.toSet())))
                .two("hstore_delete_hstore", (_, a, b) -> withoutPairs(pairs(a), pairs(b)));
        registerLookups(builtins);
        registerLists(builtins);
        HstoreRecords.register(builtins);
    }

    private static void registerLookups(Builtins builtins) {
        builtins.two("hstore_fetchval", (_, a, b) -> pairs(a).get(text(b)))
                .two("hstore_slice_to_array", (_, a, b) -> valuesOf(pairs(a), array(b)))
                .two(
                        "hstore_slice_to_hstore",
                        (_, a, b) -> slice(pairs(a), keys(b).collect(Collectors.toSet())))
                .two("hstore_exists", (_, a, b) -> pairs(a).indexOf(text(b)) >= 0)
                .two(
                        "hstore_exists_any",
                        (_, a, b) -> keys(b).anyMatch(key -> pairs(a).indexOf(key) >= 0))
                .two(
                        "hstore_exists_all",
                        (_, a, b) -> keys(b).allMatch(key -> pairs(a).indexOf(key) >= 0))
                .two("hstore_defined", (_, a, b) -> pairs(a).get(text(b)) != null)
                .two("hstore_contains", (_, a, b) -> contains(pairs(a), pairs(b)))
                .two("hstore_contained", (_, a, b) -> contains(pairs(b), pairs(a)));
    }

    private static void registerLists(Builtins builtins) {
        builtins.one("hstore_akeys", (_, a) -> texts(pairs(a).keys()))
                .one("hstore_avals", (_, a) -> texts(pairs(a).values()))
                .one("hstore_to_array", (_, a) -> flat(pairs(a), false))
                .one("hstore_to_matrix", (_, a) -> flat(pairs(a), true))
                .rows("hstore_skeys", (_, a) -> iterate(pairs(a[0]).keys()))
                .rows("hstore_svals", (_, a) -> iterate(pairs(a[0]).values()))
                .rows("hstore_each", (_, a) -> each(pairs(a[0])));
    }

    private static Hstore pairs(@Nullable Object value) {
        return (Hstore) Objects.requireNonNull(value);
    }

    /// Returns the elements of an array that are not NULL.
    private static Stream<String> keys(@Nullable Object array) {
        return Arrays.stream(array(array).elements())
                .filter(Objects::nonNull)
                .map(String.class::cast);
    }

    private static Iterator<@Nullable Object> iterate(@Nullable Object[] texts) {
        return Arrays.<@Nullable Object>asList(texts).iterator();
    }

    private static PgArray texts(@Nullable Object[] texts) {
        return PgArray.of(Types.get(Oids.TEXT), Arrays.copyOf(texts, texts.length, Object[].class));
    }

    private static Hstore zip(PgArray keys, @Nullable PgArray values) {
        if (keys.dimensions() > 1 || (values != null && values.dimensions() > 1)) {
            throw ValueErrors.wrongSubscriptCount();
        }
        if (values != null
                && !(Arrays.equals(keys.lengths(), values.lengths())
                        && Arrays.equals(keys.lowerBounds(), values.lowerBounds()))) {
            throw SqlErrors.arraySubscript("arrays must have same bounds");
        }
        var pairs = new Hstore.Builder();
        for (int i = 0; i < keys.elements().length; i++) {
            pairs.add(
                    key(keys.elements()[i]), values == null ? null : (String) values.elements()[i]);
        }
        return pairs.build();
    }

    private static Hstore ofPairs(PgArray array) {
        @Nullable Object[] elements = array.elements();
        array.checkPairs();
        var pairs = new Hstore.Builder();
        for (int i = 0; i < elements.length; i += 2) {
            pairs.add(key(elements[i]), (String) elements[i + 1]);
        }
        return pairs.build();
    }

    private static String key(@Nullable Object key) {
        if (key == null) {
            throw SqlErrors.nullNotAllowed("null value not allowed for hstore key");
        }
        return (String) key;
    }

    private static Hstore withoutKeys(Hstore pairs, Set<String> keys) {
        return new Hstore.Builder().addAll(pairs, i -> !keys.contains(pairs.keys()[i])).build();
    }

    private static Hstore withoutPairs(Hstore pairs, Hstore others) {
        return new Hstore.Builder()
                .addAll(pairs, i -> !others.has(pairs.keys()[i], pairs.values()[i]))
                .build();
    }

    private static Hstore slice(Hstore pairs, Set<String> keys) {
        return new Hstore.Builder().addAll(pairs, i -> keys.contains(pairs.keys()[i])).build();
    }

    /// Looks up each key, and returns the values in an array of the same shape.
    private static PgArray valuesOf(Hstore pairs, PgArray keys) {
        @Nullable Object[] values = new @Nullable Object[keys.elements().length];
        for (int i = 0; i < values.length; i++) {
            values[i] = keys.elements()[i] instanceof String key ? pairs.get(key) : null;
        }
        return new PgArray(Types.get(Oids.TEXT), keys.lengths(), keys.lowerBounds(), values);
    }

    private static boolean contains(Hstore all, Hstore some) {
        return IntStream.range(0, some.size())
                .allMatch(i -> all.has(some.keys()[i], some.values()[i]));
    }

    private static PgArray flat(Hstore pairs, boolean isMatrix) {
        @Nullable Object[] elements = new @Nullable Object[2 * pairs.size()];
        for (int i = 0; i < pairs.size(); i++) {
            elements[2 * i] = pairs.keys()[i];
            elements[2 * i + 1] = pairs.values()[i];
        }
        return isMatrix && pairs.size() > 0
                ? new PgArray(
                        Types.get(Oids.TEXT),
                        new int[] {pairs.size(), 2},
                        new int[] {1, 1},
                        elements)
                : texts(elements);
    }

    private static Iterator<@Nullable Object> each(Hstore pairs) {
        var text = Types.get(Oids.TEXT);
        var types = NamedTypes.of(List.of("key", "value"), List.of(text, text));
        return IntStream.range(0, pairs.size())
                .<@Nullable Object>mapToObj(i ->
                        new PgRecord(
                                Oids.RECORD,
                                types,
                                new @Nullable Object[] {pairs.keys()[i], pairs.values()[i]}))
                .iterator();
    }
}
