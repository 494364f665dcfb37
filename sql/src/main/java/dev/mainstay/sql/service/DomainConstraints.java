package dev.mainstay.sql.service;

import dev.mainstay.sql.query.Expr;
import java.util.List;

/// The CHECK constraints of domains, analyzed.
public interface DomainConstraints {

    /// In the order of their names, without those of the domains below it.
    List<Check> checks(int domain);

    /// @param condition in which [Expr.CaseValue] stands for the value
    record Check(String name, Expr condition) {}
}
