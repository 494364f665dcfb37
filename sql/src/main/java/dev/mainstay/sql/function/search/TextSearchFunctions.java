package dev.mainstay.sql.function.search;

import dev.mainstay.sql.function.Builtins;

/// Registers the functions of text search.
public final class TextSearchFunctions {

    private TextSearchFunctions() {}

    public static void register(Builtins builtins) {
        VectorFunctions.register(builtins);
        QueryFunctions.register(builtins);
    }
}
