package dev.mainstay.sql.service;

import dev.mainstay.sql.query.Expr;
import java.util.List;

/// The CHECK constraints of domains, analyzed.
public interface DomainConstraints {

    /// Returns a domain's checks in name order, without those of its base domains.
    List<Check> checks(int domain);

    /// @param condition refers to VALUE as an [Expr.CaseValue]
    record Check(String name, Expr condition) {}
}
