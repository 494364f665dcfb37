package dev.mainstay.sql.function.search;

import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.TsVector;
import java.util.HashMap;
import java.util.Map;

/// Builds the tsvector of a document from one text after another: `to_tsvector`.
final class DocumentVector {

    private final Env env;
    private final SearchConfiguration configuration;
    private final TsVector.Builder vector = new TsVector.Builder();

    /// The number of positions of each lexeme, so that a long text keeps only those that count.
    private final Map<String, Integer> counts = new HashMap<>();

    private int position;

    private boolean hasNewLexemes;

    DocumentVector(Env env, SearchConfiguration configuration) {
        this.env = env;
        this.configuration = configuration;
    }

    DocumentVector add(String text) {
        configuration.parse(
                env,
                text,
                (_, lexeme) -> {
                    if (lexeme != null) {
                        position = Math.min(position + 1, TsVector.POSITION_MAX);
                        addLexeme(lexeme);
                    }
                });
        return this;
    }

    /// Adds a text and then a gap, so that no phrase spans two values of a JSON document.
    void addValue(String text) {
        hasNewLexemes = false;
        add(text);
        position += hasNewLexemes ? 1 : 0;
    }

    private void addLexeme(String lexeme) {
        if (!lexeme.isEmpty()) {
            hasNewLexemes = true;
            // PostgreSQL keeps one position fewer here than a vector can hold.
            if (counts.merge(lexeme, 1, Integer::sum) < TsVector.POSITIONS_PER_LEXEME_MAX) {
                vector.add(lexeme, position);
            }
        }
    }

    TsVector build() {
        return vector.build();
    }
}
