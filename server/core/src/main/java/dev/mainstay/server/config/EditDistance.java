package dev.mainstay.server.config;

import dev.mainstay.sql.type.Texts;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Finds the closest known word, for "did you mean" hints.
public final class EditDistance {

    private EditDistance() {}

    /// Returns the end of a message that suggests the closest of `known`, unless `word` is too far
    /// from all of them to be a typing error.
    public static Optional<String> hint(String word, Collection<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(name -> Texts.editDistance(word, name)))
                .filter(name -> Texts.editDistance(word, name) <= 1 + word.length() / 4)
                .map(name -> "; did you mean " + name + "?");
    }
}
