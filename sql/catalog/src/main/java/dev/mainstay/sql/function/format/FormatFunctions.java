package dev.mainstay.sql.function.format;

import dev.mainstay.sql.function.Builtins;

/// Registers the functions that format and parse by templates.
public final class FormatFunctions {

    private FormatFunctions() {}

    public static void register(Builtins builtins) {
        DateFunctions.register(builtins);
        NumberFunctions.register(builtins);
    }
}
