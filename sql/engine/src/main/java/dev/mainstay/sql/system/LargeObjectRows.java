package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.sql.largeobject.LargeObjectReader;
import dev.mainstay.sql.service.SystemTables;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adds the rows about large objects to the other system tables. There may be more than the heap
/// holds, so they are read from the store while the scan runs.
public record LargeObjectRows(Env env, SystemTables others) implements SystemTables {
    private static final int METADATA = 2995;
    private static final int DESCRIPTIONS = 2609;

    @Override
    public Iterator<@Nullable Object[]> rows(int relation, Map<Integer, @Nullable Object> pins) {
        var first = others.rows(relation, pins);
        var scan = new SystemScan(pins, env);
        if (relation == METADATA) {
            return concat(
                    first,
                    reader().objects(scan.oid(1)),
                    object -> metadata(object, scan.catalog()));
        }
        if (relation == LargeObject.CLASS) {
            return concat(first, reader().pages(scan.oid(1)), LargeObjectRows::page);
        }
        return relation == DESCRIPTIONS && scan.wants(2, LargeObject.CLASS)
                ? concat(first, reader().comments(scan.oid(1)), LargeObjectRows::comment)
                : first;
    }

    private LargeObjectReader reader() {
        return LargeObjectReader.ofStatement(env);
    }

    private static SystemRowBuilder page(LargeObjectReader.Entry page) {
        return new SystemRowBuilder(3).oid(page.oid()).int4(page.pageNumber()).value(page.value());
    }

    private static SystemRowBuilder comment(LargeObjectReader.Entry comment) {
        return new SystemRowBuilder(4)
                .oid(comment.oid())
                .oid(LargeObject.CLASS)
                .int4(0)
                .text(comment.text());
    }

    private static SystemRowBuilder metadata(LargeObject object, CatalogView catalog) {
        var acl = object.acl();
        return new SystemRowBuilder(3)
                .oid(object.oid())
                .oid(object.owner())
                .value(acl == null ? null : AclItems.array(acl, catalog));
    }

    private static <T> Iterator<@Nullable Object[]> concat(
            Iterator<@Nullable Object[]> first,
            Iterable<T> stored,
            Function<T, SystemRowBuilder> row) {

        var second = LazyRows.map(stored.iterator(), one -> row.apply(one).build());
        return LazyRows.flatten(List.of(first, second), part -> part);
    }
}
