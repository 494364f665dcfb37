package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.DeleteStmt;
import dev.mainstay.sql.query.Query;

/// Analyzes DELETE.
final class DeleteAnalyzer {

    private DeleteAnalyzer() {}

    static Query analyze(QueryScope scope, DeleteStmt delete) {
        var query = scope.query;
        query.command = Query.Command.DELETE;
        CteAnalyzer.analyze(scope, delete.withClause());
        var table = TargetTables.open(scope, delete.relation());
        UpdateAnalyzer.from(scope, table, delete.usingClause());
        query.where = UpdateAnalyzer.where(scope, table, delete.whereClause());
        query.returning = ReturningAnalyzer.analyze(scope, table, delete.returning());
        return query;
    }
}
