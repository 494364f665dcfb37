package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.service.StoredSqlDisplay;
import java.util.Map;
import java.util.stream.Collectors;

/// The texts of `pg_get_indexdef` and its relatives, for code that has the descriptors.
///
/// @param texts must use the same catalog
public record ObjectDefinitions(CatalogView catalog, StoredSqlDisplay texts) {

    public String index(Relation table, Index index) {
        return new IndexDefinition(catalog, texts, table, index, false).statement();
    }

    public String constraint(Relation table, Constraint constraint) {
        return new ConstraintDefinition(catalog, texts, false).of(table, constraint);
    }

    public String trigger(Relation table, Trigger trigger) {
        return new TriggerDefinition(catalog, texts, false).of(table, trigger);
    }

    public String statistics(Relation table, ExtendedStatistics object) {
        return new StatisticsDefinition(catalog, texts, object, table).statement();
    }

    public String partitionKey(Relation table, PartitionKey key) {
        return key.parts().stream()
                .map(part -> IndexDefinition.part(catalog, texts, table, part))
                .collect(Collectors.joining(", ", key.strategy() + " (", ")"));
    }

    /// Returns storage parameters as WITH (…) lists them.
    public static String options(Map<String, String> options) {
        return VisibleNames.options(options);
    }
}
