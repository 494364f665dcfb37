package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Analyzes a row that may contain DEFAULT: in INSERT, and in UPDATE's `SET (…) = ROW(…)`.
final class ValuesRowAnalyzer {

    private ValuesRowAnalyzer() {}

    static List<Expr> row(QueryScope scope, List<Expression> written) {
        var row = new ArrayList<Expr>(written.size());
        for (var expression : written) {
            if (expression instanceof Expression.SetToDefault(int location)) {
                row.add(new Expr.Default(Oids.UNKNOWN, -1, location + 1));
            } else {
                row.addAll(TargetListAnalyzer.expand(scope, List.of(expression)));
            }
        }
        return row;
    }
}
