package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that all query levels of one statement share: the catalog, the search path, the
/// parameters, and the type and overload rules that depend only on these. It belongs to one thread.
final class AnalysisState {

    final AnalyzerContext context;
    final CatalogView catalog;
    final List<Integer> searchPath;
    final ParameterTypes parameters;
    final TypeCatalog types;
    final CollationCatalog collations;
    final LiteralAnalyzer literals;
    final Coercions coercions;
    final CommonType commonType;
    final OperatorLookup operators;
    final FunctionLookup functions;

    /// The range table item behind each whole-row reference of type `record`, for casts to a
    /// composite type.
    final IdentityHashMap<Expr, NamespaceItem> wholeRows = new IdentityHashMap<>();

    /// The call in a CALL statement, which alone may name a procedure.
    @Nullable FuncCall procedureCall;

    /// Whether the statement has named a system relation that differs between the two shapes.
    boolean dependsOnShape;

    /// How many expressions enclose the one that is being analyzed.
    int expressionDepth;

    /// Whether a view in FROM is replaced by its query; see [Analyzer#forDefinitions].
    final boolean expandsViews;

    /// The views whose definitions enclose the analyzed text, from the outside in.
    final List<Integer> enclosingViews;

    /// Whether a call uses the function to which stored SQL has bound it.
    final boolean keepsBindings;

    AnalysisState(AnalyzerContext context, boolean expandsViews) {
        this(
                context,
                context.variables() != null && context.variables().isStoredSql(),
                expandsViews);
    }

    private AnalysisState(AnalyzerContext context, boolean isStored, boolean expandsViews) {
        this(
                isStored ? context.withSchemas(_ -> {}) : context,
                isStored ? STORED_PATH : context.catalog().searchPath(),
                ParameterTypes.of(context),
                isStored,
                expandsViews,
                List.of());
    }

    private AnalysisState(
            AnalyzerContext context,
            List<Integer> searchPath,
            ParameterTypes parameters,
            boolean keepsBindings,
            boolean expandsViews,
            List<Integer> enclosingViews) {
        this.keepsBindings = keepsBindings;
        this.expandsViews = expandsViews;
        this.enclosingViews = enclosingViews;
        this.context = context;
        this.catalog = context.catalog();
        this.searchPath = searchPath;
        this.parameters = parameters;
        this.types = new TypeCatalog(catalog);
        this.collations = CollationCatalog.of(catalog);
        this.literals = new LiteralAnalyzer(this);
        this.coercions = new Coercions(this);
        this.commonType = new CommonType(this);
        this.operators = new OperatorLookup(this);
        this.functions = new FunctionLookup(this);
    }

    /// Returns a state for analyzing stored SQL, such as a default. Its search path is only
    /// `pg_catalog`, because stored SQL qualifies all other names.
    AnalysisState ofStoredText() {
        return ofStoredText(enclosingViews, true);
    }

    /// Returns a state for stored SQL whose calls are resolved anew, because a column has another
    /// type.
    AnalysisState ofRetypedText() {
        return ofStoredText(enclosingViews, false);
    }

    /// Returns a new state for the same statement, in which the system relations have the shape
    /// that the session does not have.
    AnalysisState inOtherShape() {
        var path = new ArrayList<>(searchPath);
        if (!path.removeIf(oid -> oid == Shape18.PATH_MARK)) {
            path.add(Shape18.PATH_MARK);
        }
        return new AnalysisState(
                context,
                path,
                ParameterTypes.of(context),
                keepsBindings,
                expandsViews,
                enclosingViews);
    }

    /// Returns a state for analyzing the definition of the view with this oid.
    AnalysisState ofView(int view) {
        var views = new ArrayList<>(enclosingViews);
        views.add(view);
        return ofStoredText(views, true);
    }

    private AnalysisState ofStoredText(List<Integer> views, boolean keeps) {
        var plain = new AnalyzerContext(catalog, context.formats());
        return new AnalysisState(
                plain, STORED_PATH, ParameterTypes.none(), keeps, expandsViews, views);
    }

    private static final List<Integer> STORED_PATH = List.of(11);

    boolean isStoredText() {
        return isStored(searchPath);
    }

    @SuppressWarnings("ReferenceEquality") // A session's path may have the same schemas.
    static boolean isStored(List<Integer> searchPath) {
        return searchPath == STORED_PATH;
    }

    /// Returns the collation of a field of a routine's `record` variable, or 0 for that of its
    /// type.
    int collationOf(Expr.Field field) {
        var variables = context.variables();
        var fields =
                variables != null
                                && field.row() instanceof Expr.Param row
                                && !row.isExecution()
                                && row.type() == Oids.RECORD
                        ? variables.fields(row.number())
                        : null;
        return fields == null ? 0 : fields.collation(field.attribute() - 1);
    }

    /// Returns the collation of a routine's variable, or 0 for that of its type.
    int collationOf(Expr.Param parameter) {
        var variables = context.variables();
        return variables == null || parameter.isExecution()
                ? 0
                : variables.collation(parameter.number());
    }

    /// Returns whether a statement that writes is kept as it was written, for the deparser: without
    /// defaults, and with a view as its target.
    boolean keepsWrites() {
        return !expandsViews;
    }

    /// Reports to the context that the statement names an object in this schema.
    void reportSchema(@Nullable String schema) {
        var namespace = schema == null ? null : catalog.namespace(schema);
        if (namespace != null) {
            context.schemas().accept(namespace.oid());
        }
    }

    /// Returns true for the session's temporary schema. Functions in it are found only by a
    /// qualified name; otherwise any user could shadow a function that SECURITY DEFINER code calls.
    boolean isTemporary(int namespace) {
        var temporary = catalog.namespace("pg_temp");
        return temporary != null && temporary.oid() == namespace;
    }
}
