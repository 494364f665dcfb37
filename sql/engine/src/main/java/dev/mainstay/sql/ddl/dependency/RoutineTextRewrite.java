package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StandardBody;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A routine's defaults and SQL-standard body, analyzed before a rename so that they can be written
/// with the new names.
final class RoutineTextRewrite {

    private final int oid;
    private final List<@Nullable Expr> defaults = new ArrayList<>();
    private final List<Query> body;

    RoutineTextRewrite(DdlStatement ddl, Routine routine) {
        oid = routine.oid();
        for (var parameter : routine.parameters()) {
            var text = parameter.defaultText();
            defaults.add(
                    text == null
                            ? null
                            : new Analyzer(ddl.analyzer())
                                    .readForDeparse(text, null, DdlExpressionKind.DEFAULT, 0, -1));
        }
        body = routine.isStandard() ? new StandardBody(ddl, routine).read() : List.of();
    }

    /// Returns whether a routine has stored SQL that a rename can invalidate.
    static boolean concerns(Routine routine) {
        return routine.isStandard()
                || routine.parameters().stream().anyMatch(p -> p.defaultText() != null);
    }

    int oid() {
        return oid;
    }

    Routine write(Routine routine, Deparser deparser) {
        var parameters = new ArrayList<Parameter>();
        for (int i = 0; i < defaults.size(); i++) {
            var parameter = routine.parameters().get(i);
            var value = defaults.get(i);
            parameters.add(
                    new Parameter(
                            parameter.name(),
                            parameter.mode(),
                            parameter.type(),
                            value == null ? null : deparser.expression(value, null)));
        }
        var changed = routine.withParameters(parameters);
        return routine.isStandard()
                ? changed.withSource(
                        StandardBody.write(body, StandardBody.isReturn(routine), deparser))
                : changed;
    }
}
