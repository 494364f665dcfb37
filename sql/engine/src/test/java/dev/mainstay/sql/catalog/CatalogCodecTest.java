package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The catalog's binary form is for ever: what these bytes mean never changes.
class CatalogCodecTest {

    private static final Routine ROUTINE =
            new Routine(
                    16386,
                    2200,
                    "add",
                    RoutineKind.FUNCTION,
                    10,
                    "plpgsql",
                    List.of(
                            new Routine.Parameter("a", ParameterMode.IN, 23, null),
                            new Routine.Parameter("b", ParameterMode.INOUT, 23, "1")),
                    23,
                    false,
                    Volatility.STABLE,
                    true,
                    false,
                    false,
                    ParallelSafety.UNSAFE,
                    "5",
                    "",
                    Map.of("work_mem", "1MB"),
                    "begin b := a + b; end",
                    false,
                    List.of(new Relation.Reference(0, 1247, 16385, 0)),
                    null);

    @Test
    void everyObject_comesBackAsItWasStored() {
        var objects =
                List.of(
                        SampleCatalog.VIEW.objects(),
                        List.of(
                                ROUTINE,
                                new RoleSettings(5, 10, Map.of("work_mem", "1MB")),
                                new DefaultGrants(
                                        10,
                                        0,
                                        AclKind.RELATION,
                                        List.of(new Grants.Grant(0, 10, "r", ""))),
                                new CatalogView.Role(
                                        77, "u", false, true, true, false, false, false, false, 3,
                                        "md5x", -5L)));

        for (var list : objects) {
            for (var object : list) {
                var key = object.key().toByteArray();
                assertThat(CatalogCodec.decode(key, CatalogCodec.encode(object), 0))
                        .isEqualTo(object);
            }
        }
    }

    @Test
    void bytes_areTheseForEver() throws IOException {
        var catalog = SampleCatalog.VIEW;
        List<CatalogObject> objects =
                List.of(
                        new CatalogView.Namespace(16384, "app", 10),
                        new Comment(1259, 16384, 2, "é"),
                        new RoleMembership(16384, 16385, 10, true),
                        new Extension(Extension.FIRST_OID, "uuid-ossp", 2200, 10, "1.1"),
                        new RoleSettings(5, 10, Map.of("b", "2", "a", "1")),
                        ROUTINE,
                        Objects.requireNonNull(catalog.role("postgres")),
                        Objects.requireNonNull(catalog.userType(SampleCatalog.MOOD)),
                        Objects.requireNonNull(catalog.userType(SampleCatalog.POSINT)),
                        Objects.requireNonNull(catalog.relation(SampleCatalog.ORDERS)));

        var lines = objects.stream().map(CatalogCodecTest::golden).toList();

        assertThat(lines).isEqualTo(lines("stored-form.golden"));
    }

    @Test
    void newerFields_atTheirDefaults_takeNoBytes() {
        var sink = new CatalogFieldWriter().number(0).section();
        sink.number(0).flag(false).text("").optional(null).numbers(List.of()).texts(Map.of());
        assertThat(sink.toByteArray()).containsExactly(0);
    }

    @Test
    void aNewerField_thatIsSet_isWritten_alsoInANestedObject() {
        var bytes =
                new CatalogFieldWriter()
                        .list(List.of(""), (to, text) -> to.section().optional(text))
                        .toByteArray();
        assertThat(bytes).containsExactly(1, 2, 1, 0);
    }

    /// What came later has the value that its absence means.
    @Test
    void bytes_ofOlderReleases_areRead() throws IOException {
        var hex = HexFormat.of();
        for (var line : lines("stored-form.older")) {
            var parts = line.split("=", -1);
            var key = hex.parseHex(parts[0]);
            var object = CatalogCodec.decode(key, hex.parseHex(parts[1]), 0);

            assertThat(object).isEqualTo(SampleCatalog.VIEW.relation(SampleCatalog.ORDERS));
        }
    }

    private static List<String> lines(String name) throws IOException {
        try (var file = CatalogCodecTest.class.getResourceAsStream(name)) {
            assertThat(file).as(name).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    private static String golden(CatalogObject object) {
        var hex = HexFormat.of();
        return hex.formatHex(object.key().bytes())
                + "="
                + hex.formatHex(CatalogCodec.encode(object));
    }
}
