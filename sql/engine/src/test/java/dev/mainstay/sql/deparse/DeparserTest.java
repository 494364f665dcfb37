package dev.mainstay.sql.deparse;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.SampleCatalog;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeparserTest {

    private static final CatalogView CATALOG = SampleCatalog.VIEW;

    /// A query or an expression on the sample catalog, and how PostgreSQL 15 shows it.
    private record Sample(String sql, String plain, String pretty) {}

    /// The files have `=== sql`, the plain text, `---` and the pretty one.
    private static List<Sample> samples(String file) {
        try (var in = DeparserTest.class.getResourceAsStream(file)) {
            assertThat(in).isNotNull();
            var samples = new ArrayList<Sample>();
            var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            for (var part : text.substring(4).split("\n=== ", -1)) {
                int line = part.indexOf('\n');
                var shown = part.substring(line + 1).stripTrailing().split("\n---\n", -1);
                samples.add(new Sample(part.substring(0, line), shown[0], shown[1]));
            }
            return samples;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Query analyze(String sql) {
        var statement = (PreparableStmt) Parser.parse(sql).getFirst().stmt();
        return new Analyzer(new AnalyzerContext(CATALOG, Formats.DEFAULT)).analyze(statement);
    }

    private static String show(Query query, DeparseStyle style) {
        return Deparser.forUsers(CATALOG, Formats.DEFAULT, style).query(query, List.of());
    }

    @Test
    void views_areShown_asPostgresShowsThem() {
        for (var sample : samples("views.txt")) {
            var query = analyze(sample.sql);
            assertThat(show(query, DeparseStyle.PLAIN)).as(sample.sql).isEqualTo(sample.plain);
            assertThat(show(query, DeparseStyle.PRETTY)).as(sample.sql).isEqualTo(sample.pretty);
        }
    }

    @Test
    void storedViews_areRead_asTheyWereWritten() {
        for (var sample : samples("views.txt")) {
            var stored = Deparser.forStorage(CATALOG).query(analyze(sample.sql), List.of());
            var again = analyze(stored);
            assertThat(Deparser.forStorage(CATALOG).query(again, List.of())).isEqualTo(stored);
            assertThat(show(again, DeparseStyle.PLAIN)).as(stored).isEqualTo(sample.plain);
        }
    }

    @Test
    void expressions_areShown_asPostgresShowsThem() {
        var orders = CATALOG.relation(SampleCatalog.ORDERS);
        for (var sample : samples("expressions.txt")) {
            var expression =
                    new Analyzer(new AnalyzerContext(CATALOG, Formats.DEFAULT))
                            .analyzeExpression(
                                    Parser.parseExpression(sample.sql),
                                    orders,
                                    DdlExpressionKind.CHECK,
                                    0,
                                    -1);
            var plain = Deparser.forUsers(CATALOG, Formats.DEFAULT, DeparseStyle.PLAIN);
            var pretty = Deparser.forUsers(CATALOG, Formats.DEFAULT, DeparseStyle.PRETTY);
            assertThat(plain.expression(expression, orders)).isEqualTo(sample.plain);
            assertThat(pretty.expression(expression, orders)).isEqualTo(sample.pretty);
        }
    }

    @Test
    void storedViews_keepTheirMeaning_whenWhatTheyNameIsRenamed() {
        var after =
                SampleCatalog.with(
                        new SampleCatalog.Table(SampleCatalog.T, "s")
                                .column("x", Oids.INT4)
                                .column("b", Oids.TEXT)
                                .column("c", Oids.INT4)
                                .build());
        var deparser = Deparser.afterRenaming(CATALOG, after);

        assertThat(deparser.query(analyze("SELECT a, t.c FROM t WHERE a > 1"), List.of()))
                .isEqualTo("SELECT s.x AS a, s.c FROM public.s WHERE (s.x > 1)");
        assertThat(deparser.query(analyze("SELECT a FROM t JOIN t u USING (a)"), List.of()))
                .isEqualTo(
                        "SELECT s.a FROM (public.s s(a, b, c) JOIN public.s u(a, b, c) USING (a))");
        assertThat(deparser.query(analyze("SELECT p FROM t q (p)"), List.of("z")))
                .isEqualTo("SELECT q.p AS z FROM public.s q(p, b, c)");
    }
}
