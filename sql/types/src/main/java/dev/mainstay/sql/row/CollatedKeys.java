package dev.mainstay.sql.row;

import dev.mainstay.sql.type.Collator;
import java.nio.charset.StandardCharsets;

/// Encodes a text under a collator other than "C": ICU's sort key and then, if the collator is
/// deterministic, the text itself, which breaks ties and which [KeyDecoder] reads. Part of the disk
/// format.
final class CollatedKeys {

    private CollatedKeys() {}

    static void write(KeyBuilder sink, String text, Collator collator) {
        if (!collator.isC()) {
            sink.raw(collator.sortKey(text));
        }
        if (collator.isDeterministic()) {
            sink.escaped(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
