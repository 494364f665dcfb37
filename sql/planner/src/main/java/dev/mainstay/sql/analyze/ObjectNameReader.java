package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;

/// Parses the text of a reg* value, such as `'users'::regclass`, and looks up the object's oid.
final class ObjectNameReader {

    private final CatalogView catalog;
    private final List<Integer> searchPath;
    private final IntConsumer schemas;

    /// @param schemas receives each schema by which a name is qualified
    ObjectNameReader(CatalogView catalog, List<Integer> searchPath, IntConsumer schemas) {
        this.schemas = schemas;
        this.catalog = catalog;
        this.searchPath = searchPath;
    }

    int read(int type, String text) {
        return switch (type) {
            case Oids.REGCLASS -> relation(parts(text));
            case Oids.REGTYPE -> type(text);
            case Oids.REGNAMESPACE -> QualifiedName.namespace(only(text), catalog, 0);
            case Oids.REGROLE -> role(only(text));
            case Oids.REGCOLLATION -> Collations.find(schemaChecked(parts(text)), catalog, 0);
            case Oids.REGPROC -> function(parts(text));
            case Oids.REGPROCEDURE -> procedure(text);
            case Oids.REGOPER -> operator(text);
            case Oids.REGOPERATOR -> operatorWithTypes(text);
            default ->
                    TextSearchLookup.get(
                                    Objects.requireNonNull(TextSearchObject.Kind.ofType(type)),
                                    reported(parts(text)),
                                    catalog,
                                    searchPath)
                            .oid();
        };
    }

    private int relation(List<String> names) {
        var qualified = QualifiedName.ofRelation(names, catalog);
        var schema = qualified.schema();
        var path = schema == null ? searchPath : List.of(namespace(schema));
        for (int namespace : path) {
            var relation = catalog.relation(namespace, qualified.name());
            if (relation != null) {
                return relation.oid();
            }
            var table = catalog.tableOfIndex(namespace, qualified.name());
            if (table != null) {
                for (var index : table.indexes()) {
                    if (index.name().equals(qualified.name())) {
                        return index.oid();
                    }
                }
            }
        }
        throw ObjectErrors.noRelation(String.join(".", names));
    }

    /// Resolves a type name. Errors carry no position, since the text is not the statement's.
    TypeResolver.Resolved typeWithModifier(String text) {
        TypeName written;
        try {
            written = Parser.parseTypeName(text);
        } catch (SqlException e) {
            throw new SqlException(e.state(), String.valueOf(e.getMessage()))
                    .withWhere("invalid type name \"" + text + "\"");
        }
        var unplaced = written.withLocation(-1);
        reported(written.names());
        return TypeResolver.resolve(unplaced, catalog, searchPath);
    }

    private int type(String text) {
        return typeWithModifier(text).type();
    }

    private int role(String name) {
        return catalog.requireRole(name).oid();
    }

    private List<String> schemaChecked(List<String> names) {
        var schema = QualifiedName.of(names, catalog).schema();
        if (schema != null) {
            namespace(schema);
        }
        return names;
    }

    /// Reports the schema of a name, and leaves the error for a missing one to the look-up.
    private List<String> reported(List<String> names) {
        var schema = names.size() < 2 ? null : catalog.namespace(names.get(names.size() - 2));
        if (schema != null) {
            schemas.accept(schema.oid());
        }
        return names;
    }

    private int namespace(String schema) {
        int oid = QualifiedName.namespace(schema, catalog, 0);
        schemas.accept(oid);
        return oid;
    }

    /// Returns the functions that a name, with or without a schema, may mean.
    private List<Procedure> functions(List<String> names) {
        var schema = QualifiedName.of(names, catalog).schema();
        var path =
                schema == null
                        ? OperatorCatalog.searchPath(catalog, searchPath)
                        : List.of(QualifiedName.namespace(schema, catalog, 0));
        return ProcedureCatalog.visible(catalog, names.getLast(), path);
    }

    private int function(List<String> names) {
        var found = functions(schemaChecked(names));
        var full = "\"" + String.join(".", names) + "\"";
        if (found.isEmpty()) {
            throw SqlErrors.undefinedFunction("function " + full + " does not exist");
        }
        if (found.size() > 1) {
            throw new SqlException(
                    SqlState.AMBIGUOUS_FUNCTION, "more than one function named " + full);
        }
        return found.getFirst().oid();
    }

    private int procedure(String text) {
        var signature = Signature.split(text);
        var names = schemaChecked(parts(signature.name()));
        var types = signature.types().stream().map(this::type).toList();
        for (var procedure : functions(names)) {
            if (procedure.argumentTypes().equals(types)) {
                return procedure.oid();
            }
        }
        throw SqlErrors.undefinedFunction("function \"" + text + "\" does not exist");
    }

    /// Returns the operators that a name, with or without a schema, may mean.
    private List<BuiltInOperators.Operator> operators(String text) {
        int dot = text.lastIndexOf('.');
        var path = dot < 0 ? searchPath : List.of(namespace(only(text.substring(0, dot))));
        return OperatorCatalog.visible(catalog, text.substring(dot + 1).strip(), path);
    }

    private int operator(String text) {
        var found = operators(text);
        if (found.isEmpty()) {
            throw missingOperator(text);
        }
        if (found.size() > 1) {
            throw new SqlException(
                    SqlState.AMBIGUOUS_FUNCTION, "more than one operator named " + text);
        }
        return found.getFirst().oid();
    }

    private static SqlException missingOperator(String text) {
        return SqlErrors.undefinedFunction("operator does not exist: " + text);
    }

    private int operatorWithTypes(String text) {
        var signature = Signature.split(text);
        var named = operators(signature.name());
        var types = signature.types();
        if (types.size() == 1) {
            throw new SqlException(SqlState.UNDEFINED_PARAMETER, "missing argument")
                    .withHint("Use NONE to denote the missing argument of a unary operator.");
        }
        if (types.size() != 2) {
            throw new SqlException(SqlState.TOO_MANY_ARGUMENTS, "too many arguments")
                    .withHint("Provide two argument types for operator.");
        }
        int left = types.getFirst().equalsIgnoreCase("none") ? 0 : type(types.getFirst());
        var operator = OperatorCatalog.exact(named, left, type(types.get(1)));
        if (operator == null) {
            throw missingOperator(text);
        }
        return operator.oid();
    }

    /// The parts of `name(type, type)`.
    private record Signature(String name, List<String> types) {

        static Signature split(String text) {
            int open = text.indexOf('(');
            if (open < 0) {
                throw SqlErrors.invalidText("expected a left parenthesis");
            }
            var whole = text.stripTrailing();
            if (!whole.endsWith(")")) {
                throw SqlErrors.invalidText("expected a right parenthesis");
            }
            var types = new ArrayList<String>();
            int depth = 0;
            int start = open + 1;
            for (int i = start; i < whole.length(); i++) {
                char c = whole.charAt(i);
                boolean isEnd = i == whole.length() - 1;
                if ((c == ',' && depth == 0) || isEnd) {
                    var type = whole.substring(start, i).strip();
                    if (!isEnd || !type.isEmpty() || !types.isEmpty()) {
                        types.add(type);
                    }
                    start = i + 1;
                }
                depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            }
            return new Signature(text.substring(0, open), types);
        }
    }

    private static String only(String text) {
        var parts = parts(text);
        if (parts.size() != 1) {
            throw invalidName();
        }
        return parts.getFirst();
    }

    private static SqlException invalidName() {
        return new SqlException(SqlState.INVALID_NAME, "invalid name syntax");
    }

    /// Splits a dotted name, and folds unquoted parts to lower case.
    private static List<String> parts(String text) {
        var parts = NameList.parse(text, '.');
        if (parts == null || parts.isEmpty() || parts.contains("")) {
            throw invalidName();
        }
        return parts;
    }
}
