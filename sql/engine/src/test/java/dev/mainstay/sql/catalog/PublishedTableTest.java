package dev.mainstay.sql.catalog;

import static dev.mainstay.sql.catalog.Publication.Action.DELETE;
import static dev.mainstay.sql.catalog.Publication.Action.INSERT;
import static dev.mainstay.sql.catalog.Publication.Action.UPDATE;
import static dev.mainstay.sql.catalog.SampleCatalog.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.catalog.Publication.Action;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PublishedTableTest {
    private static final CatalogView CATALOG =
            SampleCatalog.with(
                    publication(30_001, "small", INSERT, UPDATE),
                    orders(30_001, List.of(), "(id < 10)"),
                    publication(30_002, "large", INSERT, DELETE),
                    orders(30_002, List.of(1, 2, 3, 4, 5, 6), "(id > 99)"),
                    publication(30_003, "narrow", INSERT),
                    orders(30_003, List.of(1, 3), null),
                    publication(30_004, "schema", UPDATE),
                    orders(30_004, List.of(), "false"),
                    new PublicationMember(32_000, 30_004, true, 2200, List.of(), null, List.of()),
                    publication(30_005, "empty", INSERT));

    private static Publication publication(int oid, String name, Action... actions) {
        return new Publication(oid, name, 10, false, Set.of(actions), false, false);
    }

    private static PublicationMember orders(
            int in, List<Integer> columns, @Nullable String filter) {
        return new PublicationMember(in + 1_000, in, false, ORDERS, columns, filter, List.of());
    }

    private static @Nullable PublishedTable find(String... publications) {
        var table = Objects.requireNonNull(CATALOG.relation(ORDERS));
        return PublishedTable.of(CATALOG, List.of(publications), table);
    }

    private static PublishedTable published(String... publications) {
        return Objects.requireNonNull(find(publications));
    }

    @Test
    void rowFilters_areCombinedForEachAction() {
        var table = published("small", "large", "empty");

        assertThat(table.actions()).containsExactlyInAnyOrder(INSERT, UPDATE, DELETE);
        assertThat(table.rowFilters(INSERT)).containsExactly("(id < 10)", "(id > 99)");
        assertThat(table.rowFilters(UPDATE)).containsExactly("(id < 10)");
        assertThat(table.rowFilters(DELETE)).containsExactly("(id > 99)");
        assertThat(ReplicaIdentity.columnsOf(table.target())).containsExactly(1);
    }

    @Test
    void aPublishedSchema_liftsTheFiltersOfItsActions() {
        var table = published("small", "schema");

        assertThat(table.rowFilters(UPDATE)).isEmpty();
        assertThat(table.rowFilters(INSERT)).containsExactly("(id < 10)");
    }

    @Test
    void columnLists_mustAgree() {
        assertThat(published("narrow").columns())
                .extracting(Column::name)
                .containsExactly("id", "total");
        assertThatThrownBy(() -> find("narrow", "small"))
                .hasMessageContaining("different column lists for table \"public.orders\"");
    }

    @Test
    void anUnlistedTable_isNotPublished_andAnUnknownPublicationIsAnError() {
        assertThat(find("empty")).isNull();
        assertThatThrownBy(() -> find("small", "other"))
                .hasMessage("publication \"other\" does not exist");
    }

    @Test
    void storedPublications_keepTheirBytes() {
        var bytes = new ArrayList<String>();
        for (var object :
                List.of(
                        publication(30_001, "p", INSERT, DELETE),
                        orders(30_001, List.of(1), "b"))) {
            var value = CatalogCodec.encode(object);
            assertThat(CatalogCodec.decode(object.key().bytes(), value, 0)).isEqualTo(object);
            bytes.add(HexFormat.of().formatHex(value));
        }

        assertThat(bytes)
                .containsExactly(
                        "01e2d403017014000100010000", "01b2e403e2d40300c4b802010201016200");
    }
}
