package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RowTypeUsers;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// Checks the stored values of a domain against a new constraint. Writers of the tables that use
/// the domain wait until the transaction ends.
final class DomainValidation {

    private final DdlStatement ddl;
    private final UserType domain;

    DomainValidation(DdlStatement ddl, UserType domain) {
        this.ddl = ddl;
        this.domain = domain;
    }

    /// Throws 23502 if a column of the domain holds a NULL.
    void checkNotNull() {
        validate(
                value -> new Expr.NullTest(value, true, false, 0),
                SqlState.NOT_NULL_VIOLATION,
                "null values");
    }

    /// Throws 23514 if a stored value violates the check.
    void check(UserType.Check check) {
        var condition =
                new Analyzer(ddl.analyzer())
                        .readDomainCheck(check.expression(), domain.base(), domain.baseTypmod());
        validate(
                value -> withValue(condition, value),
                SqlState.CHECK_VIOLATION,
                "values that violate the new constraint");
    }

    private static Expr withValue(Expr condition, Expr value) {
        return condition instanceof Expr.CaseValue placeholder && placeholder.isDomainValue()
                ? value
                : ExprTree.map(condition, part -> withValue(part, value));
    }

    private void validate(UnaryOperator<Expr> condition, SqlState state, String found) {
        var users = new RowTypeUsers(ddl, domain.oid());
        for (var table : ddl.view().relationsUsingType(domain.oid())) {
            for (var column : table.columns()) {
                if (table.storage() == 0 || !users.isUsedBy(column)) {
                    continue;
                }
                checkIsDirect(table, column);
                // This mode also fails the writers whose snapshot lacks the new constraint.
                ddl.lock(table, TableLockMode.SHARE_ROW_EXCLUSIVE);
                var value =
                        new Expr.Var(1, column.number(), domain.base(), domain.baseTypmod(), 0, 0);
                if (ddl.rewrite()
                        .isFalseForAnyRow(ddl.rewriteContext(), table, condition.apply(value))) {
                    var schema = Objects.requireNonNull(ddl.view().namespace(table.namespace()));
                    throw new SqlException(
                                    state,
                                    "column \"%s\" of table \"%s\" contains %s"
                                            .formatted(column.name(), table.name(), found))
                            .about(schema.name(), table.name(), column.name(), null, null);
                }
            }
        }
        // An open transaction may be adding a column of the domain, with values. The domain is
        // locked after the tables, as by ALTER TABLE.
        ddl.locks.lockExclusively(domain);
    }

    /// Refuses, as PostgreSQL does, a column that holds the domain within an array or a row.
    private void checkIsDirect(Relation table, Column column) {
        var type = ddl.view().userType(column.type());
        while (type != null && type.oid() != domain.oid()) {
            type = ddl.view().userType(type.base());
        }
        if (type == null) {
            throw SqlErrors.notSupported(
                    "cannot alter type \"%s\" because column \"%s.%s\" uses it"
                            .formatted(domain.name(), table.name(), column.name()));
        }
    }
}
