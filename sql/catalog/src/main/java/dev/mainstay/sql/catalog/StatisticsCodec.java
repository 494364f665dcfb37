package dev.mainstay.sql.catalog;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// Encodes and decodes [TableStatistics] for [CatalogCodec].
public final class StatisticsCodec {

    private StatisticsCodec() {}

    static void write(CatalogFieldWriter to, TableStatistics statistics) {
        to.number(statistics.relation())
                .number(statistics.rows())
                .number(statistics.analyzed())
                .list(statistics.columns(), StatisticsCodec::column)
                .section()
                .number(statistics.storage())
                .number(statistics.autoAnalyzed())
                .number(statistics.autoCount())
                .list(statistics.indexes(), StatisticsCodec::index)
                .section()
                .list(statistics.objects(), StatisticsCodec::object);
    }

    /// @param isWhole false to read only the [TableStatistics#summary]
    static TableStatistics read(CatalogFieldReader from, boolean isWhole) {
        return new TableStatistics(
                from.number(),
                from.int64(),
                from.int64(),
                isWhole ? from.list(StatisticsCodec::column) : from.skipList(),
                from.number(),
                from.int64(),
                from.int64(),
                isWhole ? from.list(StatisticsCodec::index) : from.skipList(),
                isWhole ? from.list(StatisticsCodec::object) : from.skipList());
    }

    /// Encodes the most common combinations of one object, as a value of type `pg_mcv_list`.
    public static byte[] encode(List<TableStatistics.Combination> common) {
        return new CatalogFieldWriter().list(common, StatisticsCodec::combination).toByteArray();
    }

    public static List<TableStatistics.Combination> decode(byte[] common) {
        return new CatalogFieldReader(ByteBuffer.wrap(common)).list(StatisticsCodec::combination);
    }

    private static void column(CatalogFieldWriter to, TableStatistics.Column column) {
        to.number(column.attribute())
                .text(Double.toString(column.nullFraction()))
                .number(column.width())
                .text(Double.toString(column.distinct()))
                .text(Double.toString(column.correlation()))
                .list(column.common(), CatalogFieldWriter::text)
                .list(column.frequencies(), StatisticsCodec::real)
                .list(column.histogram(), CatalogFieldWriter::text);
    }

    private static TableStatistics.Column column(CatalogFieldReader from) {
        return new TableStatistics.Column(
                from.number(),
                real(from),
                from.number(),
                real(from),
                real(from),
                from.list(CatalogFieldReader::text),
                from.list(StatisticsCodec::real),
                from.list(CatalogFieldReader::text));
    }

    private static void index(CatalogFieldWriter to, TableStatistics.OfIndex index) {
        to.number(index.index()).list(index.expressions(), StatisticsCodec::column);
    }

    private static TableStatistics.OfIndex index(CatalogFieldReader from) {
        return new TableStatistics.OfIndex(from.number(), from.list(StatisticsCodec::column));
    }

    private static void object(CatalogFieldWriter to, TableStatistics.OfObject object) {
        to.number(object.statistics())
                .numbers(object.types())
                .list(object.expressions(), StatisticsCodec::column)
                .list(object.groups(), StatisticsCodec::group)
                .list(object.common(), StatisticsCodec::combination);
    }

    private static TableStatistics.OfObject object(CatalogFieldReader from) {
        return new TableStatistics.OfObject(
                from.number(),
                from.numbers(),
                from.list(StatisticsCodec::column),
                from.list(StatisticsCodec::group),
                from.list(StatisticsCodec::combination));
    }

    private static void group(CatalogFieldWriter to, TableStatistics.Group group) {
        to.numbers(group.keys())
                .text(Double.toString(group.distinct()))
                .list(group.dependencies(), StatisticsCodec::real);
    }

    private static TableStatistics.Group group(CatalogFieldReader from) {
        return new TableStatistics.Group(
                from.numbers(), real(from), from.list(StatisticsCodec::real));
    }

    private static void combination(CatalogFieldWriter to, TableStatistics.Combination common) {
        to.list(common.values(), (sink, value) -> sink.optional(value.orElse(null)));
        real(to, common.frequency());
        real(to, common.baseFrequency());
    }

    private static TableStatistics.Combination combination(CatalogFieldReader from) {
        return new TableStatistics.Combination(
                from.list(source -> Optional.ofNullable(source.optional())),
                real(from),
                real(from));
    }

    private static void real(CatalogFieldWriter to, double value) {
        to.text(Double.toString(value));
    }

    private static double real(CatalogFieldReader from) {
        return Double.parseDouble(from.text());
    }
}
