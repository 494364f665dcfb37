package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.TsQuery;
import java.util.Arrays;
import java.util.IdentityHashMap;

/// The places in a document where the operands of a query occur, so that the query can be matched
/// against a window of the document. The caller numbers the places, and adds them in ascending
/// order.
final class Occurrences {

    /// The places of one operand, each with its position.
    private static final class Places {
        private int[] places = new int[4];
        private int[] positions = new int[4];
        private int size;

        /// Returns the index of the first entry at or after a place.
        private int ceiling(int place) {
            int found = Arrays.binarySearch(places, 0, size, place);
            return found < 0 ? -found - 1 : found;
        }
    }

    private final TsQuery query;

    /// Equal operands are kept apart, because a headline gives each of them places of its own.
    private final IdentityHashMap<TsQuery.Operand, Places> byOperand = new IdentityHashMap<>();

    Occurrences(TsQuery query) {
        this.query = query;
    }

    void add(TsQuery.Operand operand, int place, int position) {
        Interrupts.check();
        var known = byOperand.computeIfAbsent(operand, _ -> new Places());
        if (known.size == known.places.length) {
            known.places = Arrays.copyOf(known.places, 2 * known.size);
            known.positions = Arrays.copyOf(known.positions, 2 * known.size);
        }
        if (known.size == 0 || known.places[known.size - 1] != place) {
            known.places[known.size] = place;
            known.positions[known.size++] = position;
        }
    }

    /// Returns true if the places from `first` to `last` satisfy the query.
    boolean matches(int first, int last) {
        Interrupts.check();
        var window =
                new QueryMatcher.Document() {
                    @Override
                    public boolean has(TsQuery.Operand operand) {
                        var known = byOperand.get(operand);
                        return known != null && known.ceiling(first) < known.ceiling(last + 1);
                    }

                    @Override
                    public int[] positions(TsQuery.Operand operand) {
                        var known = byOperand.get(operand);
                        return known == null
                                ? new int[0]
                                : Arrays.stream(
                                                known.positions,
                                                known.ceiling(first),
                                                known.ceiling(last + 1))
                                        .distinct()
                                        .toArray();
                    }
                };
        var root = query.root();
        return root != null && QueryMatcher.matches(window, root);
    }
}
