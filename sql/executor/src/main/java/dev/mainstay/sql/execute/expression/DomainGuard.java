package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.TableAccess;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.query.Expr;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks domain values that no expression converts: the elements and fields of arrays and rows
/// that are parsed from text. Belongs to one session.
public final class DomainGuard {

    private static final StatementMemory MEMORY = new StatementMemory(1 << 20, 1 << 26);

    private final Env env;
    private final Map<Integer, Evaluator> known = new HashMap<>();
    private long epoch;

    public DomainGuard(Env env) {
        this.env = env;
    }

    /// Fails as a cast to the domain would.
    public void check(int domain, @Nullable Object value) {
        if (env.catalog().epoch() != epoch) {
            known.clear();
            epoch = env.catalog().epoch();
        }
        var cast = known.get(domain);
        if (cast == null) {
            cast = compile(domain);
            known.put(domain, cast);
        }
        cast.value(new @Nullable Object[] {value}, Evaluator.NO_ROW);
    }

    private Evaluator compile(int domain) {
        var execution = new Execution(env, null, TableAccess.NONE, new @Nullable Object[0], MEMORY);
        var value = new Expr.Slot(0, 0, domain, -1);
        return Evaluators.compile(
                new Expr.CoerceToDomain(value, domain, -1, Expr.Form.IMPLICIT_CAST, 0), execution);
    }
}
