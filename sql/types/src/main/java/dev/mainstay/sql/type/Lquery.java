package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/// A value of the extension type `lquery`: a pattern for a whole [Ltree].
public record Lquery(List<Item> items) {

    private static final int ANY = Ltree.LEVELS_MAX;

    /// The part of a pattern between two dots, which matches from `low` to `high` labels.
    ///
    /// @param choices empty for `*`, which matches any label
    /// @param hasQuantifier whether the text shows the bounds
    public record Item(
            List<LabelPattern> choices,
            boolean isNegated,
            boolean hasQuantifier,
            int low,
            int high) {

        private boolean matches(String label) {
            for (var choice : choices) {
                if (choice.matches(label)) {
                    return !isNegated;
                }
            }
            return isNegated || choices.isEmpty();
        }

        @Override
        public String toString() {
            var words = choices.isEmpty() ? "*" : (isNegated ? "!" : "") + joined(choices, "|");
            if (!hasQuantifier) {
                return words;
            }
            var bounds = (low == 0 ? "" : low) + "," + (high == ANY ? "" : high);
            return words + "{" + (low == high ? low : bounds) + "}";
        }
    }

    static Lquery parse(String text) {
        var scanner = new LabelScanner("lquery", text);
        scanner.checkLevels("items");
        var items = new CheckedList<Item>();
        do {
            items.add(item(scanner));
        } while (scanner.hasNextLevel());
        return new Lquery(List.copyOf(items));
    }

    private static Item item(LabelScanner scanner) {
        var choices = new CheckedList<LabelPattern>();
        boolean isNegated = scanner.accept('!');
        if (isNegated && !scanner.isAtLabel()) {
            throw scanner.emptyLabel();
        }
        boolean isStar = scanner.accept('*');
        if (!isStar) {
            do {
                choices.add(scanner.modified(scanner.label()));
            } while (scanner.accept('|'));
        }
        if (!scanner.accept('{')) {
            return new Item(
                    List.copyOf(choices), isNegated, false, isStar ? 0 : 1, isStar ? ANY : 1);
        }
        boolean hasLow = scanner.isAtDigit();
        int low = scanner.bound("Low", 0);
        int high = low;
        if (!hasLow || !scanner.accept('}')) {
            scanner.expect(',');
            high = scanner.isAtDigit() ? scanner.bound("High", low) : ANY;
            scanner.expect('}');
        }
        return new Item(
                List.copyOf(choices), isNegated, !isStar || low > 0 || high < ANY, low, high);
    }

    /// Matches without backtracking: each item maps the set of positions in the path at which it
    /// may begin to the set at which it may end.
    public boolean matches(Ltree path) {
        var labels = path.labels();
        var positions = new BitSet();
        positions.set(0);
        for (int i = 0; i < items.size() && !positions.isEmpty(); i++) {
            positions = ends(items.get(i), positions, labels);
        }
        return positions.get(labels.size());
    }

    private static BitSet ends(Item item, BitSet starts, List<String> labels) {
        Interrupts.check();
        var ends = new BitSet();
        int first = starts.nextSetBit(0);
        int last = Math.min(labels.size(), starts.length() - 1 + item.high);
        int matchesFrom = first;
        int latestStart = -1;
        for (int end = first; end <= last; end++) {
            if (end > first && !item.matches(labels.get(end - 1))) {
                matchesFrom = end;
            }
            if (end >= item.low && starts.get(end - item.low)) {
                latestStart = end - item.low;
            }
            if (latestStart >= Math.max(matchesFrom, end - item.high)) {
                ends.set(end);
            }
        }
        return ends;
    }

    private static String joined(List<?> parts, String separator) {
        return parts.stream().map(Object::toString).collect(Collectors.joining(separator));
    }

    @Override
    public String toString() {
        return joined(items, ".");
    }
}
