package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import org.jspecify.annotations.Nullable;

/// Finds relations by name.
final class RelationLookup {

    private RelationLookup() {}

    /// Returns the relation in the session's shape, or null. Stored SQL keeps the shape in which it
    /// was written.
    static @Nullable Relation find(AnalysisState analysis, @Nullable String schema, String name) {
        if (analysis.isStoredText() && Shape18.SCHEMA.equals(schema)) {
            return Shape18.named(name);
        }
        var found = inAnyShape(analysis, schema, name);
        var variant =
                found != null
                        ? Shape18.of(found)
                        : schema == null || schema.equals("pg_catalog")
                                ? Shape18.added(name)
                                : null;
        analysis.dependsOnShape |= variant != null && Shape18.variant(variant.oid()) != null;
        return analysis.searchPath.contains(Shape18.PATH_MARK) ? variant : found;
    }

    private static @Nullable Relation inAnyShape(
            AnalysisState analysis, @Nullable String schema, String name) {
        var catalog = analysis.catalog;
        if (schema != null) {
            var namespace = catalog.namespace(schema);
            return namespace == null ? null : in(catalog, namespace.oid(), name);
        }
        for (int namespace : analysis.searchPath) {
            var relation = in(catalog, namespace, name);
            if (relation != null) {
                return relation;
            }
        }
        return null;
    }

    /// Finds a relation in one schema. `ha.pg_stat_statements` is also found in its extension's
    /// schema.
    private static @Nullable Relation in(CatalogView catalog, int namespace, String name) {
        var relation = catalog.relation(namespace, name);
        if (relation != null || !name.equals("pg_stat_statements")) {
            return relation;
        }
        var extension = catalog.extension(BuiltInObjects.STATEMENT_STATISTICS);
        return extension != null && extension.namespace() == namespace
                ? catalog.relation(BuiltInObjects.HA, name)
                : null;
    }

    /// Returns the relation. Throws 42P01 if there is none.
    static Relation get(AnalysisState analysis, RangeVar name) {
        int location = name.location() + 1;
        var catalogName = name.catalogname();
        if (catalogName != null && !catalogName.equals(analysis.catalog.currentDatabase().name())) {
            throw SqlErrors.notSupported(
                            "cross-database references are not implemented: \""
                                    + name.text()
                                    + "\"")
                    .at(location);
        }
        analysis.reportSchema(name.schemaname());
        var relation = find(analysis, name.schemaname(), name.relname());
        if (relation == null) {
            throw missing(analysis, name).at(location);
        }
        if (relation.kind() == RelationKind.COMPOSITE_TYPE) {
            throw SqlErrors.wrongObjectType("\"" + relation.name() + "\" is a composite type")
                    .at(location);
        }
        analysis.context.relations().accept(relation.oid());
        return relation;
    }

    private static SqlException missing(AnalysisState analysis, RangeVar name) {
        var schema = name.schemaname();
        boolean isIndex =
                schema == null
                        ? analysis.searchPath.stream()
                                .anyMatch(path ->
                                        analysis.catalog.tableOfIndex(path, name.relname()) != null)
                        : isIndex(analysis, schema, name.relname());
        if (isIndex) {
            return SqlErrors.wrongObjectType("\"" + name.relname() + "\" is an index");
        }
        return SqlErrors.undefinedTable(
                "relation \""
                        + (schema == null ? "" : schema + ".")
                        + name.relname()
                        + "\" does not exist");
    }

    private static boolean isIndex(AnalysisState analysis, String schema, String name) {
        var namespace = analysis.catalog.namespace(schema);
        return namespace != null && analysis.catalog.tableOfIndex(namespace.oid(), name) != null;
    }
}
