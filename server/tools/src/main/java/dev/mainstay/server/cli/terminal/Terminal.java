package dev.mainstay.server.cli.terminal;

import java.io.Console;
import org.jspecify.annotations.Nullable;

/// Where commands print their results and ask their questions.
public final class Terminal {

    private Terminal() {}

    /// Returns the terminal at which the user can be asked, or null in a script.
    @SuppressWarnings("SystemConsoleNull") // It is null again since JDK 25.
    public static @Nullable Console console() {
        var console = System.console();
        return console != null && console.isTerminal() ? console : null;
    }

    /// Returns whether output has failed, as it does when the reader of a pipe has ended.
    public static boolean isClosed() {
        return System.out.checkError();
    }

    public static void print(String line) {
        System.out.println(line);
    }
}
