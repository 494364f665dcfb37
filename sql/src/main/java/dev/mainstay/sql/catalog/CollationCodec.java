package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Collator;

/// Encodes and decodes collations, and the collators of index keys. Part of the disk format.
final class CollationCodec {

    private CollationCodec() {}

    static void write(CatalogFieldWriter to, Collator collator) {
        to.text(collator.kind().name())
                .text(collator.locale())
                .flag(collator.isDeterministic())
                .text(collator.version())
                .list(collator.fields(), CollationCodec::write);
    }

    static Collator readCollator(CatalogFieldReader from) {
        return new Collator(
                Collator.Kind.valueOf(from.text()),
                from.text(),
                from.flag(),
                from.text(),
                from.list(CollationCodec::readCollator));
    }
}
