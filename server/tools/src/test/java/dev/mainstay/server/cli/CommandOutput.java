package dev.mainstay.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/// Runs a command of `mainstay` in the test's process, and collects what it prints.
public final class CommandOutput {

    private CommandOutput() {}

    /// Returns the command's output. Fails with that output if the command has another exit code.
    public static String of(int exitCode, String... arguments) {
        var printed = new ByteArrayOutputStream();
        var out = System.out;
        var err = System.err;
        System.setOut(new PrintStream(printed, true, UTF_8));
        System.setErr(System.out);
        try {
            int actual = Cli.run(arguments, new FakeNode());
            assertThat(actual).as("%s", printed.toString(UTF_8)).isEqualTo(exitCode);
            return printed.toString(UTF_8);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }
}
