package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The environment in which a statement is analyzed.
///
/// @param parameterTypes the declared types of `$1`, `$2`, …, with 0 for a type to infer; null if
///   the statement may have no parameters
/// @param variables the variables of the routine that contains the statement, or null
/// @param schemas receives each schema that the statement itself names, but none that only a view
///   or a default names
/// @param relations receives each table and view whose name is looked up
/// @param isOfDdl whether the text belongs to a DDL statement
@Copyable
public record AnalyzerContext(
        CatalogView catalog,
        Formats formats,
        @Nullable List<Integer> parameterTypes,
        @Nullable VariableResolver variables,
        IntConsumer schemas,
        IntConsumer relations,
        PastTables past,
        boolean isOfDdl)
        implements AnalyzerContextBuilder.With {

    public AnalyzerContext(
            CatalogView catalog,
            Formats formats,
            @Nullable List<Integer> parameterTypes,
            @Nullable VariableResolver variables) {
        this(
                catalog,
                formats,
                parameterTypes,
                variables,
                _ -> {},
                _ -> {},
                PastTables.REFUSED,
                false);
    }

    public AnalyzerContext(
            CatalogView catalog, Formats formats, @Nullable List<Integer> parameterTypes) {
        this(catalog, formats, parameterTypes, null);
    }

    /// Creates the context for a statement without parameters.
    public AnalyzerContext(CatalogView catalog, Formats formats) {
        this(catalog, formats, null);
    }
}
