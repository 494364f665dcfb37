package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Map;

/// Analyzes TABLESAMPLE. The result is a call of the method with the percentage and the seed.
final class TableSampleAnalyzer {
    private static final Map<String, Integer> METHODS = Map.of("bernoulli", 3313, "system", 3314);

    private TableSampleAnalyzer() {}

    static FromAnalyzer.Item analyze(QueryScope scope, TableRef.RangeTableSample written) {
        var item = FromAnalyzer.item(scope, written.relation());
        checkTable(scope, item.top().range(), written);
        var name = written.method();
        boolean isBuiltIn = name.size() == 1 || name.getFirst().equals("pg_catalog");
        var method = isBuiltIn ? METHODS.get(name.getLast()) : null;
        if (method == null) {
            throw SqlErrors.undefinedObject(
                            "tablesample method " + String.join(".", name) + " does not exist")
                    .at(written.location() + 1);
        }
        if (written.args().size() != 1) {
            throw new SqlException(
                            SqlState.INVALID_TABLESAMPLE_ARGUMENT,
                            "tablesample method %s requires 1 argument, not %d"
                                    .formatted(String.join(".", name), written.args().size()))
                    .at(written.location() + 1);
        }
        var arguments = new ArrayList<Expr>();
        arguments.add(argument(scope, written.args().getFirst(), Oids.FLOAT4, "TABLESAMPLE"));
        if (written.repeatable() != null) {
            arguments.add(argument(scope, written.repeatable(), Oids.FLOAT8, "REPEATABLE"));
        }
        var call = new Expr.FunctionCall(method, Oids.BOOL, -1, Expr.Form.CALL, arguments, 0);
        return new FromAnalyzer.Item(
                new FromItem.Entry(item.top().entry(), call), item.top(), item.namespace());
    }

    private static void checkTable(
            QueryScope scope, RangeEntry entry, TableRef.RangeTableSample written) {
        var table =
                entry instanceof RangeEntry.Table own
                        ? own.descriptor(scope.analysis.catalog)
                        : null;
        if (table == null || table.sequence() != null) {
            throw SqlErrors.notSupported(
                            "TABLESAMPLE clause can only be applied to tables and materialized"
                                    + " views")
                    .at(
                            written.relation() instanceof TableRef.RangeVar name
                                    ? name.location() + 1
                                    : 0);
        }
        if (Integer.compareUnsigned(table.oid(), Oids.FIRST_USER_OID) < 0) {
            throw SqlException.unsupported("TABLESAMPLE on a system catalog");
        }
    }

    private static Expr argument(QueryScope scope, Expression written, int type, String clause) {
        var value = ExpressionAnalyzer.analyze(scope, written, ExpressionKind.FROM_FUNCTION);
        return scope.analysis.coercions.toSpecific(value, type, clause);
    }
}
