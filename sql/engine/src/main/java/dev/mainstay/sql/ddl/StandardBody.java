package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.ast.ObjectStmt.ReturnStmt;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.routine.RoutineExecutor;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// A function body of the SQL standard, whose names are resolved when the function is created. It
/// is stored as text with parameters `$1`, `$2` and so on: either `RETURN …`, or statements with
/// semicolons.
public final class StandardBody {

    private static final String RETURN = "RETURN ";

    private final DdlStatement ddl;
    private final Routine routine;
    private final List<Reference> references = new ArrayList<>();

    /// @param routine supplies the parameters that the body may name
    public StandardBody(DdlStatement ddl, Routine routine) {
        this.ddl = ddl;
        this.routine = routine;
    }

    public List<Reference> references() {
        return references;
    }

    public String text(List<Statement> body) {
        if (routine.inputTypes().stream().anyMatch(Oids::isPolymorphic)) {
            throw SqlErrors.invalidFunction(
                    "SQL function with unquoted function body cannot have polymorphic arguments");
        }
        var deparser = ddl.deparser();
        if (body.size() == 1 && body.getFirst() instanceof ReturnStmt(var value)) {
            return write(List.of(analyze(SelectStmt.of(value))), true, deparser);
        }
        var queries = new ArrayList<Query>();
        for (var statement : body) {
            queries.add(analyze(plannable(statement)));
        }
        return write(queries, false, deparser);
    }

    private static PreparableStmt plannable(Statement statement) {
        return switch (statement) {
            case ReturnStmt(var value) -> SelectStmt.of(value);
            case PreparableStmt.CallStmt _ -> throw notYet("CALL");
            case SelectStmt select when select.into() != null -> throw notYet("SELECT INTO");
            case PreparableStmt query -> query;

            default -> throw notYet("a utility statement");
        };
    }

    private static SqlException notYet(String what) {
        return SqlErrors.notSupported(what + " is not yet supported in unquoted SQL function body");
    }

    static boolean isReturn(String source) {
        return source.startsWith(RETURN);
    }

    static String write(List<Query> queries, boolean isReturn, Deparser deparser) {
        if (isReturn) {
            var value = queries.getFirst().targets.getFirst().expression();
            return RETURN + deparser.expression(value, null);
        }
        var text = new StringBuilder();
        queries.forEach(query -> text.append(deparser.query(query, List.of())).append(";\n"));
        return text.toString();
    }

    /// Analyzes the queries of a stored body.
    static List<Query> read(Routine routine, AnalyzerContext context) {
        var source =
                isReturn(routine.source())
                        ? "SELECT " + routine.source().substring(RETURN.length())
                        : routine.source();
        return Parser.parseStored(source).stream()
                .map(statement -> analyze((PreparableStmt) statement.stmt(), routine, context))
                .toList();
    }

    private Query analyze(PreparableStmt statement) {
        var query = analyze(statement, routine, ddl.analyzer());
        references.addAll(QueryReferences.of(query, ddl.view()));
        return query;
    }

    private static Query analyze(PreparableStmt statement, Routine routine, AnalyzerContext outer) {
        var context =
                new AnalyzerContext(
                                outer.catalog(),
                                outer.formats(),
                                routine.inputTypes(),
                                RoutineExecutor.parameters(routine, outer.catalog()))
                        .withSchemas(outer.schemas())
                        .withIsOfDdl(outer.isOfDdl());
        return Analyzer.forDefinitions(context).analyze(statement);
    }
}
