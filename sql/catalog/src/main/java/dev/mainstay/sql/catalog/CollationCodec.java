package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Collator;

/// Encodes and decodes collations, and the collators of index keys. Part of the disk format.
final class CollationCodec {

    private CollationCodec() {}

    static void writeCollator(CatalogFieldWriter to, Collator collator) {
        to.text(collator.kind().name())
                .text(collator.locale())
                .flag(collator.isDeterministic())
                .text(collator.version())
                .list(collator.fields(), CollationCodec::writeCollator);
    }

    static Collator readCollator(CatalogFieldReader from) {
        return new Collator(
                Collator.Kind.valueOf(from.text()),
                from.text(),
                from.flag(),
                from.text(),
                from.list(CollationCodec::readCollator));
    }

    static void write(CatalogFieldWriter to, Collation collation) {
        to.number(collation.oid())
                .number(collation.namespace())
                .text(collation.name())
                .number(collation.owner())
                .letter(collation.provider())
                .flag(collation.isDeterministic())
                .number(collation.encoding())
                .text(collation.locale())
                .text(collation.ctype())
                .optional(collation.version());
    }

    static Collation read(CatalogFieldReader from) {
        return new Collation(
                from.number(),
                from.number(),
                from.text(),
                from.number(),
                from.letter(),
                from.flag(),
                from.number(),
                from.text(),
                from.text(),
                from.optional());
    }
}
