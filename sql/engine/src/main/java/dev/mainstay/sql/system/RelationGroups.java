package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import java.util.ArrayList;
import java.util.Collections;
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
        var groups = of(request.catalog()).iterator();
        return new Iterator<>() {
            private Iterator<@Nullable Object[]> rows = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!rows.hasNext() && groups.hasNext()) {
                    request.env().checkCancelled();
                    rows = rows(source, request, groups.next()).iterator();
                }
                return rows.hasNext();
            }

            @Override
            public @Nullable Object[] next() {
                var _ = hasNext();
                return rows.next();
            }
        };
    }
}
