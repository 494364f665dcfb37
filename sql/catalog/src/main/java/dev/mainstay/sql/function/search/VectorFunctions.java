package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.search.TsVectorCodec;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The operators and functions of tsvector that need no configuration.
final class VectorFunctions {

    private VectorFunctions() {}

    static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins, "tsvector_", "", "tsvector_cmp", new TsVectorCodec()::compare);
        builtins.two(
                        "ts_match_vq",
                        (_, a, b) -> QueryMatcher.matches(vector(a), QueryFunctions.query(b)))
                .two(
                        "ts_match_qv",
                        (_, a, b) -> QueryMatcher.matches(vector(b), QueryFunctions.query(a)))
                .one("tsvector_length", (_, a) -> vector(a).size())
                .one("tsvector_strip", (_, a) -> map(vector(a), (_, _) -> new int[0]))
                .two("tsvector_concat", (_, a, b) -> concat(vector(a), vector(b)))
                .two("tsvector_setweight", (_, a, b) -> setWeight(vector(a), text(b), _ -> true))
                .many(
                        "tsvector_setweight_by_filter",
                        (_, a) -> setWeight(vector(a[0]), text(a[1]), elements(a[2])::contains))
                .two("tsvector_delete_str", (_, a, b) -> delete(vector(a), Set.of(text(b))))
                .two("tsvector_delete_arr", (_, a, b) -> delete(vector(a), elements(b)))
                .two("tsvector_filter", (_, a, b) -> filter(vector(a), array(b)))
                .one("tsvector_to_array", (_, a) -> toArray(vector(a)))
                .one("array_to_tsvector", (_, a) -> fromArray(array(a)))
                .rows("tsvector_unnest", (_, a) -> unnest(vector(a[0])));
    }

    static TsVector vector(@Nullable Object value) {
        return (TsVector) Objects.requireNonNull(value);
    }

    private static Set<?> elements(@Nullable Object value) {
        return Arrays.stream(array(value).elements())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /// Gives each lexeme the positions that `change` returns, and drops the lexeme for null.
    private static TsVector map(
            TsVector vector, BiFunction<String, int[], int @Nullable []> change) {
        var result = new TsVector.Builder();
        for (int i = 0; i < vector.size(); i++) {
            var lexeme = vector.lexeme(i);
            var positions = change.apply(lexeme, vector.positions(i));
            if (positions != null) {
                result.add(lexeme, positions);
            }
        }
        return result.build();
    }

    private static TsVector concat(TsVector first, TsVector second) {
        int last = 0;
        for (int i = 0; i < first.size(); i++) {
            for (int position : first.positions(i)) {
                last = Math.max(last, TsVector.number(position));
            }
        }
        var result = first.toBuilder();
        for (int i = 0; i < second.size(); i++) {
            var positions = second.positions(i);
            for (int p = 0; p < positions.length; p++) {
                positions[p] =
                        TsVector.position(
                                TsVector.number(positions[p]) + last,
                                TsVector.weight(positions[p]));
            }
            result.add(second.lexeme(i), positions);
        }
        return result.build();
    }

    /// Returns the weight that a `"char"` names, or -1.
    static int weight(String letter) {
        return letter.isEmpty()
                ? -1
                : TsVector.WEIGHTS.indexOf(Character.toUpperCase(letter.charAt(0)));
    }

    private static TsVector setWeight(TsVector vector, String letter, Predicate<String> isChosen) {
        int weight = weight(letter);
        if (weight < 0) {
            int code = letter.isEmpty() ? 0 : letter.charAt(0);
            throw SqlErrors.invalidParameter("unrecognized weight: " + code);
        }
        return map(
                vector,
                (lexeme, positions) -> {
                    if (isChosen.test(lexeme)) {
                        Arrays.setAll(
                                positions,
                                i -> TsVector.position(TsVector.number(positions[i]), weight));
                    }
                    return positions;
                });
    }

    private static TsVector delete(TsVector vector, Set<?> lexemes) {
        return map(vector, (lexeme, positions) -> lexemes.contains(lexeme) ? null : positions);
    }

    private static TsVector filter(TsVector vector, PgArray letters) {
        var isKept = new boolean[4];
        for (var letter : letters.elements()) {
            if (letter == null) {
                throw SqlErrors.nullNotAllowed("weight array may not contain nulls");
            }
            int weight = weight((String) letter);
            if (weight < 0) {
                throw SqlErrors.invalidParameter("unrecognized weight: \"" + letter + "\"");
            }
            isKept[weight] = true;
        }
        return map(
                vector,
                (_, positions) -> {
                    var kept =
                            Arrays.stream(positions)
                                    .filter(p -> isKept[TsVector.weight(p)])
                                    .toArray();
                    return kept.length == 0 ? null : kept;
                });
    }

    private static PgArray toArray(TsVector vector) {
        return PgArray.of(
                Types.get(Oids.TEXT),
                IntStream.range(0, vector.size()).mapToObj(vector::lexeme).toArray());
    }

    private static TsVector fromArray(PgArray lexemes) {
        var result = new TsVector.Builder();
        for (var lexeme : lexemes.elements()) {
            if (lexeme == null) {
                throw SqlErrors.nullNotAllowed("lexeme array may not contain nulls");
            }
            if (lexeme.equals("")) {
                throw new SqlException(
                        SqlState.ZERO_LENGTH_CHARACTER_STRING,
                        "lexeme array may not contain empty strings");
            }
            result.add((String) lexeme);
        }
        return result.build();
    }

    private static Iterator<@Nullable Object> unnest(TsVector vector) {
        var text = Types.get(Oids.TEXT);
        var types = List.of(text, Types.get(Oids.INT2_ARRAY), Types.get(Oids.TEXT_ARRAY));
        var rows = new CheckedList<@Nullable Object>();
        for (int i = 0; i < vector.size(); i++) {
            var positions = vector.positions(i);
            var fields = new @Nullable Object[] {vector.lexeme(i), null, null};
            if (positions.length > 0) {
                var numbers = Arrays.stream(positions).mapToObj(p -> (short) TsVector.number(p));
                var weights =
                        Arrays.stream(positions)
                                .mapToObj(p ->
                                        String.valueOf(
                                                TsVector.WEIGHTS.charAt(TsVector.weight(p))));
                fields[1] = PgArray.of(Types.get(Oids.INT2), numbers.toArray());
                fields[2] = PgArray.of(text, weights.toArray());
            }
            rows.add(new PgRecord(Oids.RECORD, types, fields));
        }
        return rows.iterator();
    }
}
