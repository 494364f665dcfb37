package dev.mainstay.jepsen.queries;

/// A column or any other expression that a query can refer to.
record Column(String sql, SqlType type) {

    String canonical() {
        return type.canonical(sql);
    }

    /// Qualifies the names in a table's column or index expression, which are written `@.name`.
    Column of(String alias) {
        return new Column(sql.replace("@.", alias.isEmpty() ? "" : alias + "."), type);
    }
}
