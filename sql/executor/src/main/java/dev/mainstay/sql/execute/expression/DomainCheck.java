package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks a value against a domain's constraints, beginning with those of its base domain.
final class DomainCheck implements Evaluator {

    private record Check(String name, Evaluator condition) {}

    private final Evaluator argument;
    private final PgType domain;
    private final Execution execution;
    private final PlaceholderEvaluator value = new PlaceholderEvaluator();
    private final List<Check> checks = new ArrayList<>();
    private boolean isNotNull;

    private DomainCheck(Evaluator argument, PgType domain, ExpressionCompiler compiler) {
        this.argument = argument;
        this.domain = domain;
        this.execution = compiler.execution;
        execution.env().runWithPlanCatalog(() -> add(domain, compiler));
    }

    static Evaluator compile(Expr.CoerceToDomain conversion, ExpressionCompiler compiler) {
        var argument = compiler.compile(conversion.argument());
        return compiler.execution.env().isMirrorSession()
                ? argument
                : new DomainCheck(argument, compiler.type(conversion.type()), compiler);
    }

    private void add(PgType type, ExpressionCompiler compiler) {
        if (type.kind() != TypeKind.DOMAIN) {
            return;
        }
        add(compiler.type(type.base()), compiler);
        isNotNull |= type.isNotNull();
        for (var check : execution.env().engine().domainConstraints().checks(type.oid())) {
            checks.add(new Check(check.name(), compiler.compileCheck(value, check.condition())));
        }
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        var candidate = argument.value(left, right);
        if (candidate == null && isNotNull) {
            throw about(
                    new SqlException(
                            SqlState.NOT_NULL_VIOLATION,
                            "domain " + name() + " does not allow null values"),
                    null);
        }
        for (var check : checks) {
            // A condition may use the same domain again, so the value is set before each.
            value.content = candidate;
            if (Boolean.FALSE.equals(check.condition().value(left, right))) {
                throw about(
                        new SqlException(
                                SqlState.CHECK_VIOLATION,
                                "value for domain "
                                        + name()
                                        + " violates check constraint \""
                                        + check.name()
                                        + "\""),
                        check.name());
            }
        }
        return candidate;
    }

    private String name() {
        return execution
                .env()
                .formats()
                .names()
                .name(Oids.REGTYPE, Integer.toUnsignedLong(domain.oid()));
    }

    private SqlException about(SqlException error, @Nullable String constraint) {
        var schema = execution.catalog().namespace(domain.namespace());
        return error.about(
                schema == null ? null : schema.name(), null, null, domain.name(), constraint);
    }
}
