package dev.mainstay.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Finds the closest known word, for "did you mean" hints.
public final class EditDistance {

    private EditDistance() {}

    /// Returns the Levenshtein distance between two words.
    private static int distance(String from, String to) {
        var row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }

    /// Returns the end of a message that suggests the closest of `known`, unless `word` is too far
    /// from all of them to be a typing error.
    public static Optional<String> hint(String word, Collection<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(name -> distance(word, name)))
                .filter(name -> distance(word, name) <= 1 + word.length() / 4)
                .map(name -> "; did you mean " + name + "?");
    }
}
