package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.query.Query;

/// Analyzes a statement of any kind, at the top or inside WITH.
final class StatementAnalyzer {

    private StatementAnalyzer() {}

    static Query analyze(QueryScope scope, PreparableStmt statement) {
        return switch (statement) {
            case PreparableStmt.SelectStmt select -> SelectAnalyzer.analyze(scope, select);
            case PreparableStmt.InsertStmt insert -> InsertAnalyzer.analyze(scope, insert);
            case PreparableStmt.UpdateStmt update -> UpdateAnalyzer.analyze(scope, update);
            case PreparableStmt.DeleteStmt delete -> DeleteAnalyzer.analyze(scope, delete);
            case PreparableStmt.MergeStmt merge -> MergeAnalyzer.analyze(scope, merge);
            case PreparableStmt.CallStmt call -> ProcedureCallAnalyzer.analyze(scope, call);
        };
    }
}
