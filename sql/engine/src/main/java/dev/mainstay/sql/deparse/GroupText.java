package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the items of GROUP BY, and recovers ROLLUP and CUBE from the expanded sets.
final class GroupText {

    private GroupText() {}

    static void write(SqlWriter out, Query query) {
        var sets = query.groupingSets;
        // PostgreSQL reads a single grouping set as a plain GROUP BY, and shows it so.
        if (sets.size() <= 1 && !query.groupBy.isEmpty()) {
            for (int i = 0; i < query.groupBy.size(); i++) {
                out.add(i == 0 ? "" : ", ");
                ClauseText.groupItem(out, query, query.groupBy.get(i).group());
            }
            return;
        }
        var common = common(sets);
        var rest = sets.stream().map(set -> set.subList(common, set.size())).toList();
        var rollup = rollup(rest);
        var elements = rollup == null ? cube(rest) : rollup;
        if (elements == null) {
            sets(out, query, "GROUPING SETS (", sets, true);
            return;
        }
        for (int i = 0; i < common; i++) {
            ClauseText.groupItem(out, query, sets.getFirst().get(i));
            out.add(", ");
        }
        sets(out, query, rollup == null ? "CUBE(" : "ROLLUP(", elements, false);
    }

    /// Returns the length of the prefix that all sets share.
    private static int common(List<List<Integer>> sets) {
        int count = 0;
        while (true) {
            for (var set : sets) {
                if (set.size() <= count || !set.get(count).equals(sets.getFirst().get(count))) {
                    return count;
                }
            }
            count++;
        }
    }

    private static void sets(
            SqlWriter out,
            Query query,
            String word,
            List<List<Integer>> sets,
            boolean areAllWrapped) {
        out.add(word);
        for (int i = 0; i < sets.size(); i++) {
            var set = sets.get(i);
            boolean isWrapped = areAllWrapped || set.size() != 1;
            out.add(i == 0 ? "" : ", ").add(isWrapped ? "(" : "");
            for (int j = 0; j < set.size(); j++) {
                out.add(j == 0 ? "" : ", ");
                ClauseText.groupItem(out, query, set.get(j));
            }
            out.add(isWrapped ? ")" : "");
        }
        out.add(")");
    }

    /// Returns the elements of the ROLLUP that expands to these sets, or null.
    private static @Nullable List<List<Integer>> rollup(List<List<Integer>> sets) {
        if (sets.size() < 2 || !sets.getLast().isEmpty()) {
            return null;
        }
        var elements = new ArrayList<List<Integer>>();
        for (int i = sets.size() - 2; i >= 0; i--) {
            var shorter = sets.get(i + 1);
            var longer = sets.get(i);
            if (longer.size() <= shorter.size()
                    || !longer.subList(0, shorter.size()).equals(shorter)) {
                return null;
            }
            elements.add(longer.subList(shorter.size(), longer.size()));
        }
        return elements;
    }

    /// Returns the elements of the CUBE that expands to these sets, or null.
    private static @Nullable List<List<Integer>> cube(List<List<Integer>> sets) {
        var all = sets.getFirst();
        if (all.isEmpty() || all.size() > 12 || sets.size() != 1 << all.size()) {
            return null;
        }
        for (int i = 0; i < sets.size(); i++) {
            var set = new ArrayList<Integer>();
            for (int j = 0; j < all.size(); j++) {
                if (((sets.size() - 1 - i) & (1 << j)) != 0) {
                    set.add(all.get(j));
                }
            }
            if (!set.equals(sets.get(i))) {
                return null;
            }
        }
        return all.stream().map(List::of).toList();
    }
}
