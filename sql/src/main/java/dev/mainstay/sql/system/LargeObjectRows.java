package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.sql.largeobject.LargeObjectReader;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The catalogs' rows about large objects. There may be more than the heap holds, so they are read
/// from the store while the scan runs.
final class LargeObjectRows {
    private LargeObjectRows() {}

    /// Returns the rows that large objects add to a relation, or null if they add none.
    static @Nullable Iterator<@Nullable Object[]> of(
            String relation, SystemScan scan, List<@Nullable Object[]> others) {
        return switch (relation) {
            case "pg_largeobject_metadata" ->
                    rows(
                            others,
                            reader(scan).objects(scan.oid(1)),
                            object -> metadata(object, scan.catalog()));
            case "pg_largeobject" ->
                    rows(
                            others,
                            reader(scan).pages(scan.oid(1)),
                            page ->
                                    new SystemRowBuilder(3)
                                            .oid(page.oid())
                                            .int4(page.pageNumber())
                                            .value(page.value()));
            case "pg_description" ->
                    !scan.wants(2, LargeObject.CLASS)
                            ? null
                            : rows(
                                    others,
                                    reader(scan).comments(scan.oid(1)),
                                    comment ->
                                            new SystemRowBuilder(4)
                                                    .oid(comment.oid())
                                                    .oid(LargeObject.CLASS)
                                                    .int4(0)
                                                    .text(comment.text()));
            default -> null;
        };
    }

    private static LargeObjectReader reader(SystemScan scan) {
        return LargeObjectReader.ofStatement(scan.env());
    }

    private static SystemRowBuilder metadata(LargeObject object, CatalogView catalog) {
        var acl = object.acl();
        var texts =
                acl == null
                        ? null
                        : acl.stream().map(grant -> Privileges.text(grant, catalog)).toList();
        return new SystemRowBuilder(3)
                .oid(object.oid())
                .oid(object.owner())
                .value(AclItems.array(texts));
    }

    private static <T> Iterator<@Nullable Object[]> rows(
            List<@Nullable Object[]> others,
            Iterable<T> stored,
            Function<T, SystemRowBuilder> row) {
        var first = others.iterator();
        var second = stored.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return first.hasNext() || second.hasNext();
            }

            @Override
            public @Nullable Object[] next() {
                return first.hasNext() ? first.next() : row.apply(second.next()).build();
            }
        };
    }
}
