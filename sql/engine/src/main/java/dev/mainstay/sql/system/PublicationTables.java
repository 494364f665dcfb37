package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Publication.Action;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// `pg_publication`, `pg_publication_rel` and `pg_publication_namespace`.
final class PublicationTables {
    private PublicationTables() {}

    static void addTo(Map<String, SystemScan.Table> tables) {
        tables.put("pg_publication", PublicationTables::publications);
        tables.put("pg_publication_namespace", PublicationTables::schemas);
        tables.put(
                "pg_publication_rel",
                new CachedRelation("pg_publication_rel", PublicationTables::relations, false));
    }

    private static void publications(SystemScan request) {
        for (var publication : Publication.all(request.catalog())) {
            var actions = publication.actions();
            request.add(
                    new SystemRowBuilder(10)
                            .oid(publication.oid())
                            .text(publication.name())
                            .oid(publication.owner())
                            .flag(publication.isForAllTables())
                            .flag(actions.contains(Action.INSERT))
                            .flag(actions.contains(Action.UPDATE))
                            .flag(actions.contains(Action.DELETE))
                            .flag(actions.contains(Action.TRUNCATE))
                            .flag(publication.isViaRoot())
                            .letter(publication.hasGenerated() ? 's' : 'n'));
        }
    }

    private static void schemas(SystemScan request) {
        for (var member : members(request, true)) {
            request.add(
                    new SystemRowBuilder(3)
                            .oid(member.oid())
                            .oid(member.publication())
                            .oid(member.object()));
        }
    }

    private static void relations(SystemScan request) {
        for (var member : members(request, false)) {
            var row =
                    new SystemRowBuilder(5)
                            .oid(member.oid())
                            .oid(member.publication())
                            .oid(member.object())
                            .text(member.rowFilter());
            request.add(
                    member.columns().isEmpty() ? row.nulls(1) : row.int2Vector(member.columns()));
        }
    }

    private static List<PublicationMember> members(SystemScan request, boolean areSchemas) {
        return request.catalog().objects(CatalogPrefix.PUBLICATION_MEMBER).stream()
                .map(PublicationMember.class::cast)
                .filter(member -> member.isSchema() == areSchemas)
                .sorted(Comparator.comparingInt(PublicationMember::oid))
                .toList();
    }
}
