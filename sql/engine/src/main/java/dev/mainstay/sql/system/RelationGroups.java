package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Divides the rows of a system relation by the [CatalogView#relationGroup] that they describe. A
/// scan then holds the rows of one group at a time, and a cache computes only the groups that DDL
/// has changed. The source must obey [SystemScan#part].
final class RelationGroups {

    /// The last group, whose rows describe no relation.
    static final int OTHER_OBJECTS = Integer.MAX_VALUE;

    private RelationGroups() {}

    /// Returns the numbers of a catalog's groups, in order.
    static List<Integer> of(CatalogView catalog) {
        var groups = new ArrayList<Integer>();
        for (var relation : catalog.relations()) {
            int group = Math.floorDiv(relation.oid(), CatalogView.GROUP_OIDS);
            if (groups.isEmpty() || groups.getLast() != group) {
                groups.add(group);
            }
        }
        groups.add(OTHER_OBJECTS);
        return groups;
    }

    /// Computes the rows of one group.
    static List<@Nullable Object[]> rows(SystemScan.Table source, SystemScan request, int group) {
        return request.withPart(
                        group == OTHER_OBJECTS ? List.of() : request.catalog().relationGroup(group))
                .collect(source);
    }

    /// Returns all rows, and computes those of a group when the reader reaches it.
    static Iterator<@Nullable Object[]> stream(SystemScan.Table source, SystemScan request) {
        return LazyRows.flatten(
                of(request.catalog()),
                group -> {
                    request.env().checkCancelled();
                    return rows(source, request, group).iterator();
                });
    }
}
