package dev.mainstay.server.config;

import java.nio.file.Path;

/// The program that `bin/heap` runs before a node starts. It prints the JVM options that follow
/// from the node's `memory.total`, because a running JVM cannot change the size of its heap.
public final class HeapOptions {

    private static final String OPTION = "--config";

    private HeapOptions() {}

    /// Takes the arguments of `mainstay server`.
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) {
        System.out.println(of(arguments));
    }

    /// Returns the options, or nothing if there is no valid configuration. The node reports that.
    static String of(String... arguments) {
        try {
            for (int i = 0; i < arguments.length; i++) {
                if (arguments[i].equals(OPTION) && i + 1 < arguments.length) {
                    return of(Path.of(arguments[i + 1]));
                } else if (arguments[i].startsWith(OPTION + "=")) {
                    return of(Path.of(arguments[i].substring(OPTION.length() + 1)));
                }
            }
            return "";
        } catch (BadConfig e) {
            return "";
        }
    }

    private static String of(Path file) throws BadConfig {
        return String.join(" ", ConfigLoader.planMemory(file, true).jvmOptions());
    }
}
