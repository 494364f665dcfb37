package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.float4;
import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `ts_rank`, which weighs how often and how close together the operands occur, and `ts_rank_cd`,
/// which weighs the covers: the shortest ranges of a document that satisfy the query.
///
/// Each step has the precision that it has in PostgreSQL, so that ranks agree in every digit.
final class Ranking {

    private static final float[] DEFAULT_WEIGHTS = {0.1f, 0.2f, 0.4f, 1};

    // The bits of the argument `normalization`, each with what it divides the rank by.
    private static final int LOG_OF_LENGTH = 1;
    private static final int LENGTH = 2;
    private static final int DISTANCE_OF_COVERS = 4;
    private static final int LEXEMES = 8;
    private static final int LOG_OF_LEXEMES = 16;
    private static final int RANK_PLUS_ONE = 32;

    /// The sum of 1/n² over all n.
    private static final double SUM_OF_INVERSE_SQUARES = 1.64493406685;

    /// A position of a lexeme that some operands match.
    private record Hit(int position, int lexeme, TsQuery.Operand operand) {}

    private final float[] weights;
    private final TsVector vector;
    private final TsQuery query;
    private final int normalization;

    private Ranking(@Nullable Object[] arguments) {
        int first = arguments[0] instanceof PgArray ? 1 : 0;
        weights = first == 0 ? DEFAULT_WEIGHTS : weights(array(arguments[0]));
        vector = VectorFunctions.vector(arguments[first]);
        query = QueryFunctions.query(arguments[first + 1]);
        normalization = arguments.length > first + 2 ? int4(arguments[first + 2]) : 0;
    }

    static void register(Builtins builtins) {
        for (var suffix : List.of("wttf", "wtt", "ttf", "tt")) {
            builtins.many("ts_rank_" + suffix, (_, a) -> new Ranking(a).byFrequency())
                    .many("ts_rankcd_" + suffix, (_, a) -> new Ranking(a).byCovers());
        }
    }

    private static float[] weights(PgArray given) {
        if (given.dimensions() != 1 || given.elements().length < 4) {
            var fault = given.dimensions() == 1 ? "is too short" : "must be one-dimensional";
            throw SqlErrors.arraySubscript("array of weight " + fault);
        }
        if (Arrays.asList(given.elements()).contains(null)) {
            throw SqlErrors.nullNotAllowed("array of weight must not contain nulls");
        }
        var weights = new float[4];
        for (int i = 0; i < weights.length; i++) {
            float weight = float4(given.elements()[i]);
            if (weight > 1) {
                throw SqlErrors.invalidParameter("weight out of range");
            }
            weights[i] = weight >= 0 ? weight : DEFAULT_WEIGHTS[i];
        }
        return weights;
    }

    private float byFrequency() {
        if (vector.size() == 0 || query.root() == null) {
            return 0;
        }
        var operands = new TreeMap<Bytes, TsQuery.Operand>();
        var all = query.operands();
        // Of a word that occurs with and without a prefix mark, the one that sorts first counts.
        new PostgresSort<>(all, Comparator.comparing(TsQuery.Operand::utf8)).sort(0, all.size());
        all.forEach(operand -> operands.putIfAbsent(operand.utf8(), operand));
        boolean needsAll =
                query.root() instanceof TsQuery.Binary binary
                        && binary.operator() != TsQuery.Operator.OR;
        float rank =
                needsAll && operands.size() > 1
                        ? proximity(operands.values())
                        : frequency(operands.values());
        rank = rank < 0 ? 1e-20f : rank;
        rank = has(LOG_OF_LENGTH) ? (float) (rank / log2(length() + 1)) : rank;
        rank = has(LENGTH) ? rank / length() : rank;
        rank = has(LEXEMES) ? rank / vector.size() : rank;
        rank = has(LOG_OF_LEXEMES) ? (float) (rank / log2(vector.size() + 1)) : rank;
        return has(RANK_PLUS_ONE) ? rank / (rank + 1) : rank;
    }

    /// Sums the weights of each lexeme's positions, of which each further one counts less.
    private float frequency(Collection<TsQuery.Operand> operands) {
        float rank = 0;
        for (var operand : operands) {
            for (int lexeme : lexemes(operand)) {
                var positions = positions(lexeme);
                float sum = 0;
                int best = 0;
                for (int i = 0; i < positions.length; i++) {
                    sum += weight(positions[i]) / ((i + 1) * (i + 1));
                    best = weight(positions[i]) > weight(positions[best]) ? i : best;
                }
                float highest = weight(positions[best]);
                rank =
                        (float)
                                (rank
                                        + (highest + sum - highest / ((best + 1) * (best + 1)))
                                                / SUM_OF_INVERSE_SQUARES);
            }
        }
        return rank / operands.size();
    }

    /// Combines the closeness of all pairs of positions of different operands. Returns -1 if there
    /// is no pair. Of the lexemes that a prefix matches, only the last one pairs with later
    /// operands.
    private float proximity(Collection<TsQuery.Operand> operands) {
        float rank = -1;
        var earlier = new CheckedList<Integer>();
        for (var operand : operands) {
            var lexemes = lexemes(operand);
            for (int lexeme : lexemes) {
                for (int other : earlier) {
                    rank = addPairs(rank, lexeme, other);
                }
            }
            if (lexemes.length > 0) {
                earlier.add(lexemes[lexemes.length - 1]);
            }
        }
        return rank;
    }

    private float addPairs(float before, int lexeme, int other) {
        Interrupts.check();
        float rank = before;
        boolean isStripped = vector.positionCount(lexeme) == 0 || vector.positionCount(other) == 0;
        var others = positions(other);
        for (int a : positions(lexeme)) {
            for (int b : others) {
                int distance = Math.abs(TsVector.number(a) - TsVector.number(b));
                if (distance > 0 || isStripped) {
                    float closeness =
                            distance == 0 || distance > 100
                                    ? 1e-30f
                                    : (float) (1 / (1.005 + 0.05 * Math.exp(distance / 1.5 - 2)));
                    float pair = (float) Math.sqrt(weight(a) * weight(b) * closeness);
                    rank = rank < 0 ? pair : (float) (1.0 - (1.0 - rank) * (1.0 - pair));
                }
            }
        }
        return rank;
    }

    private float byCovers() {
        var occurrences = new Occurrences(query);
        var places = places(occurrences);
        if (places.length == 0) {
            return 0;
        }
        double rank = 0;
        double inverseDistances = 0;
        double lastMiddle = 0;
        int covers = 0;
        for (int from = 0; from < places.length; ) {
            int last = from;
            while (last < places.length && !occurrences.matches(from, last)) {
                last++;
            }
            if (last == places.length) {
                break;
            }
            int first = last;
            while (!occurrences.matches(first, last)) {
                first--;
            }
            rank += density(places, first, last);
            double middle = (TsVector.number(places[first]) + TsVector.number(places[last])) / 2.0;
            inverseDistances += covers++ > 0 && middle > lastMiddle ? 1 / (middle - lastMiddle) : 0;
            lastMiddle = middle;
            from = first + 1;
        }
        rank = has(LOG_OF_LENGTH) ? rank / Math.log(length() + 1) : rank;
        rank = has(LENGTH) ? rank / length() : rank;
        rank =
                has(DISTANCE_OF_COVERS) && inverseDistances > 0
                        ? rank / (covers / inverseDistances)
                        : rank;
        rank = has(LEXEMES) ? rank / vector.size() : rank;
        rank = has(LOG_OF_LEXEMES) ? rank / log2(vector.size() + 1) : rank;
        return (float) (has(RANK_PLUS_ONE) ? rank / (rank + 1) : rank);
    }

    /// Returns the matching positions in ascending order, and notes which operands each matches.
    private int[] places(Occurrences occurrences) {
        var hits = new CheckedList<Hit>();
        for (var operand : query.operands()) {
            for (int lexeme : lexemes(operand)) {
                Arrays.stream(vector.positions(lexeme))
                        .filter(operand::accepts)
                        .forEach(position -> hits.add(new Hit(position, lexeme, operand)));
            }
        }
        Comparator<Hit> order =
                Comparator.comparingInt(
                        hit -> TsVector.number(hit.position) << 2 | TsVector.weight(hit.position));
        order = order.thenComparingInt(Hit::lexeme);
        hits.sort(order);
        var places = new int[hits.size()];
        int count = 0;
        for (int i = 0; i < hits.size(); i++) {
            var hit = hits.get(i);
            if (i == 0 || order.compare(hit, hits.get(i - 1)) != 0) {
                places[count++] = hit.position;
            }
            occurrences.add(hit.operand, count - 1, TsVector.number(hit.position));
        }
        return Arrays.copyOf(places, count);
    }

    /// Returns the harmonic mean of a cover's weights, lessened by the other words inside the
    /// cover.
    private double density(int[] places, int first, int last) {
        double inverseWeights = 0;
        for (int i = first; i <= last; i++) {
            inverseWeights += 1.0 / weight(places[i]);
        }
        int others =
                TsVector.number(places[last]) - TsVector.number(places[first]) - (last - first);
        return (last - first + 1)
                / inverseWeights
                / (1 + (others < 0 ? (last - first) / 2 : others));
    }

    /// Returns the indexes of the lexemes that an operand matches.
    private int[] lexemes(TsQuery.Operand operand) {
        Interrupts.check();
        var utf8 = operand.utf8().bytes();
        return IntStream.iterate(
                        vector.ceiling(utf8),
                        i -> vector.hasAt(i, utf8, operand.isPrefix()),
                        i -> i + 1)
                .toArray();
    }

    /// Returns a lexeme's positions. A lexeme that has none counts as the last word.
    private int[] positions(int lexeme) {
        return vector.positionCount(lexeme) == 0
                ? new int[] {TsVector.POSITION_MAX}
                : vector.positions(lexeme);
    }

    private float weight(int position) {
        return weights[TsVector.weight(position)];
    }

    /// Returns the number of words in the document.
    private int length() {
        return IntStream.range(0, vector.size())
                .map(i -> Math.max(1, vector.positionCount(i)))
                .sum();
    }

    private boolean has(int bit) {
        return (normalization & bit) != 0;
    }

    private static double log2(int number) {
        return Math.log(number) / Math.log(2);
    }
}
