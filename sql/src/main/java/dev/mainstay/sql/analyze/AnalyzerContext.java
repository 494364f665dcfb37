package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// What a statement is analyzed in.
///
/// @param parameterTypes declared types of `$1` and on, 0 for one to find out; null where the
///   statement may have no parameters
/// @param variables of the function in whose code it stands, or null
/// @param schemas told of each schema that the statement itself names, not a view or default behind
///   it
/// @param relations told of each table and view whose name is looked up
public record AnalyzerContext(
        CatalogView catalog,
        Formats formats,
        @Nullable List<Integer> parameterTypes,
        @Nullable VariableResolver variables,
        IntConsumer schemas,
        IntConsumer relations) {

    public AnalyzerContext(
            CatalogView catalog,
            Formats formats,
            @Nullable List<Integer> parameterTypes,
            @Nullable VariableResolver variables) {
        this(catalog, formats, parameterTypes, variables, _ -> {}, _ -> {});
    }

    public AnalyzerContext(
            CatalogView catalog, Formats formats, @Nullable List<Integer> parameterTypes) {
        this(catalog, formats, parameterTypes, null);
    }

    /// For a statement without parameters.
    public AnalyzerContext(CatalogView catalog, Formats formats) {
        this(catalog, formats, null);
    }

    public AnalyzerContext withSchemas(IntConsumer told) {
        return new AnalyzerContext(catalog, formats, parameterTypes, variables, told, relations);
    }

    public AnalyzerContext withRelations(IntConsumer told) {
        return new AnalyzerContext(catalog, formats, parameterTypes, variables, schemas, told);
    }
}
