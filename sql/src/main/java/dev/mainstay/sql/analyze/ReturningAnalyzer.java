package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Query.Target;
import java.util.ArrayList;
import java.util.List;

/// Analyzes RETURNING.
final class ReturningAnalyzer {

    private ReturningAnalyzer() {}

    static List<Target> analyze(QueryScope scope, List<ResTarget> written) {
        if (written.isEmpty()) {
            return new ArrayList<>();
        }
        var targets = TargetListAnalyzer.analyze(scope, written, ExpressionKind.RETURNING);
        if (targets.isEmpty()) {
            throw SqlErrors.syntax("RETURNING must have at least one column")
                    .at(written.getFirst().location() + 1);
        }
        TargetListAnalyzer.resolveUnknowns(scope, targets);
        return targets;
    }
}
