package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A statistics object; a row of `pg_statistic_ext`. What ANALYZE computes for it lies in
/// [TableStatistics#objects].
///
/// @param target that of SET STATISTICS, or -1
/// @param columns attribute numbers, ascending
/// @param expressions stored SQL over the table's columns
/// @param kinds the letters of [Kind]s
/// @param references the columns and other objects that the expressions name
@Copyable
public record ExtendedStatistics(
        int oid,
        int namespace,
        String name,
        int owner,
        int table,
        int target,
        List<Integer> columns,
        List<String> expressions,
        String kinds,
        List<Relation.Reference> references)
        implements CatalogObject, ExtendedStatisticsBuilder.With {

    /// The oid of `pg_statistic_ext`.
    public static final int CLASS = 3381;

    /// The kinds that CREATE STATISTICS can ask for, with their letters in `stxkind`.
    public enum Kind {
        NDISTINCT('d'),
        DEPENDENCIES('f'),
        MCV('m');

        public final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        public String keyword() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public ExtendedStatistics {
        columns = List.copyOf(columns);
        expressions = List.copyOf(expressions);
        references = List.copyOf(references);
    }

    public static @Nullable ExtendedStatistics find(CatalogView catalog, int oid) {
        return (ExtendedStatistics)
                catalog.object(CatalogKeys.object(CatalogPrefix.EXTENDED_STATISTICS, oid));
    }

    /// Returns the first object of this name in these schemas, or null.
    public static @Nullable ExtendedStatistics find(
            CatalogView catalog, List<Integer> path, String name) {
        return all(catalog).stream()
                .filter(one -> one.name.equals(name) && path.contains(one.namespace))
                .min(Comparator.comparingInt(one -> path.indexOf(one.namespace)))
                .orElse(null);
    }

    public static List<ExtendedStatistics> all(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.EXTENDED_STATISTICS).stream()
                .map(ExtendedStatistics.class::cast)
                .toList();
    }

    /// Returns a table's statistics objects, the oldest first.
    public static List<ExtendedStatistics> of(CatalogView catalog, int table) {
        return catalog.mentioning(table).stream()
                .filter(object -> object instanceof ExtendedStatistics one && one.table == table)
                .map(ExtendedStatistics.class::cast)
                .sorted(Comparator.comparingInt(ExtendedStatistics::oid))
                .toList();
    }

    public boolean has(Kind kind) {
        return kinds.indexOf(kind.letter) >= 0;
    }

    public boolean isVisible(CatalogView catalog) {
        return equals(find(catalog, catalog.searchPath(), name));
    }

    public ObjectAddress address() {
        return new ObjectAddress(CLASS, oid, 0);
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.EXTENDED_STATISTICS, oid);
    }

    void write(CatalogFieldWriter to) {
        to.number(oid)
                .number(namespace)
                .text(name)
                .number(owner)
                .number(table)
                .number(target)
                .numbers(columns)
                .list(expressions, CatalogFieldWriter::text)
                .text(kinds)
                .list(references, RelationCodec::reference);
    }

    static ExtendedStatistics read(CatalogFieldReader from) {
        return new ExtendedStatistics(
                from.number(),
                from.number(),
                from.text(),
                from.number(),
                from.number(),
                from.number(),
                from.numbers(),
                from.list(CatalogFieldReader::text),
                from.text(),
                from.list(RelationCodec::reference));
    }
}
