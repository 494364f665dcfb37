package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

class DatabaseCatalogsTest {

    private final DatabaseCatalogs catalogs = new DatabaseCatalogs(0);

    @Test
    void beyondTheLimit_aCatalogStaysOnlyWhileItIsInUse() {
        var inUse = catalogs.of(20_001);
        catalogs.noteUse(inUse);
        var idle = use(20_002);
        var last = use(20_003);

        System.gc();

        assertThat(idle.get()).isNull();
        assertThat(catalogs.of(20_001)).isSameAs(inUse);
        assertThat(last.get()).isNotNull().isSameAs(catalogs.of(20_003));
    }

    private WeakReference<CatalogCache> use(int database) {
        var cache = catalogs.of(database);
        catalogs.noteUse(cache);
        return new WeakReference<>(cache);
    }
}
