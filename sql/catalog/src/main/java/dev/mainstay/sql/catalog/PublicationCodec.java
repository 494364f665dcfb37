package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Publication.Action;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Encodes and decodes a [Publication] and a [PublicationMember]. Part of the disk format: the
/// order of the fields never changes.
final class PublicationCodec {
    private static final List<Action> STORED_ACTIONS =
            List.of(Action.INSERT, Action.UPDATE, Action.DELETE, Action.TRUNCATE);

    private PublicationCodec() {}

    static void write(CatalogFieldWriter to, Publication publication) {
        to.number(publication.oid())
                .text(publication.name())
                .number(publication.owner())
                .flag(publication.isForAllTables());
        STORED_ACTIONS.forEach(action -> to.flag(publication.actions().contains(action)));
        to.flag(publication.isViaRoot()).section().flag(publication.hasGenerated());
    }

    static Publication readPublication(CatalogFieldReader from) {
        return new Publication(
                from.number(),
                from.text(),
                from.number(),
                from.flag(),
                actions(from),
                from.flag(),
                from.flag());
    }

    private static Set<Action> actions(CatalogFieldReader from) {
        var actions = EnumSet.noneOf(Action.class);
        for (var action : STORED_ACTIONS) {
            if (from.flag()) {
                actions.add(action);
            }
        }
        return actions;
    }

    static void write(CatalogFieldWriter to, PublicationMember member) {
        to.number(member.oid())
                .number(member.publication())
                .flag(member.isSchema())
                .number(member.object())
                .numbers(member.columns())
                .optional(member.rowFilter())
                .list(member.references(), RelationCodec::reference);
    }

    static PublicationMember readMember(CatalogFieldReader from) {
        return new PublicationMember(
                from.number(),
                from.number(),
                from.flag(),
                from.number(),
                from.numbers(),
                from.optional(),
                from.list(RelationCodec::reference));
    }
}
