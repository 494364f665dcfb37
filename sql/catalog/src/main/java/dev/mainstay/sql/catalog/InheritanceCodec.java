package dev.mainstay.sql.catalog;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Encodes and decodes an [Inheritance]. Part of the disk format: the order of the fields never
/// changes.
final class InheritanceCodec {
    private InheritanceCodec() {}

    static void write(CatalogFieldWriter to, Inheritance inheritance) {
        var parts = new TreeMap<>(inheritance.parentParts());
        to.numbers(inheritance.parents())
                .optional(inheritance.key(), InheritanceCodec::key)
                .optional(inheritance.bound(), InheritanceCodec::bound)
                .flag(inheritance.isDetaching())
                .numbers(new TreeSet<>(inheritance.inheritedOnly()))
                .numbers(parts.keySet())
                .numbers(parts.values());
    }

    static Inheritance read(CatalogFieldReader from) {
        return new Inheritance(
                from.numbers(),
                from.optional(InheritanceCodec::key),
                from.optional(InheritanceCodec::bound),
                from.flag(),
                Set.copyOf(from.numbers()),
                pairs(from.numbers(), from.numbers()));
    }

    private static Map<Integer, Integer> pairs(List<Integer> keys, List<Integer> values) {
        var pairs = new HashMap<Integer, Integer>();
        for (int i = 0; i < keys.size(); i++) {
            pairs.put(keys.get(i), values.get(i));
        }
        return pairs;
    }

    private static void key(CatalogFieldWriter to, PartitionKey key) {
        to.letter(key.strategy().letter()).list(key.parts(), RelationCodec::part);
    }

    private static PartitionKey key(CatalogFieldReader from) {
        return new PartitionKey(
                PartitionKey.Strategy.of(from.letter()), from.list(RelationCodec::part));
    }

    private static void bound(CatalogFieldWriter to, PartitionBound bound) {
        to.number(bound.modulus())
                .number(bound.remainder())
                .list(bound.values(), InheritanceCodec::datum)
                .list(bound.lower(), InheritanceCodec::datum)
                .list(bound.upper(), InheritanceCodec::datum);
    }

    private static PartitionBound bound(CatalogFieldReader from) {
        return new PartitionBound(
                from.number(),
                from.number(),
                from.list(InheritanceCodec::datum),
                from.list(InheritanceCodec::datum),
                from.list(InheritanceCodec::datum));
    }

    private static void datum(CatalogFieldWriter to, PartitionBound.Datum datum) {
        to.letter(datum.kind().letter()).text(datum.stored());
    }

    private static PartitionBound.Datum datum(CatalogFieldReader from) {
        return new PartitionBound.Datum(PartitionBound.Kind.of(from.letter()), from.text());
    }
}
