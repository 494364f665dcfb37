package dev.mainstay.sql.ast;

import java.util.List;

/// An item of ORDER BY. `useOp` is the operator of `USING`, else empty.
public record SortBy(
        Expression node, Dir sortbyDir, Nulls sortbyNulls, List<String> useOp, int location) {

    public enum Dir {
        DEFAULT,
        ASC,
        DESC,
        USING
    }

    public enum Nulls {
        DEFAULT,
        FIRST,
        LAST
    }
}
