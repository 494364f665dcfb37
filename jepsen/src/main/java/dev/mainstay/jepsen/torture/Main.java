package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.logging.LogManager;
import picocli.CommandLine;

/// The program behind `mainstay torture`.
public final class Main {

    private Main() {}

    public static void main(String[] args) {
        // Otherwise gRPC logs every connection that a fault breaks.
        LogManager.getLogManager().reset();
        System.exit(run(args, System.out, System.err));
    }

    /// Runs the command and returns its exit code: 0 for valid, 1 for not valid, 2 for a usage
    /// error, 3 if no answer was wrong and the machine is too slow for a verdict on waits.
    static int run(String[] args, PrintStream out, PrintStream err) {
        var command = new CommandLine(new TortureCommand(out));
        command.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        command.setExecutionExceptionHandler((e, _, _) -> explain(e, out, err));
        command.setParameterExceptionHandler((e, _) -> {
            say(err, String.valueOf(e.getMessage()));
            return CommandLine.ExitCode.USAGE;
        });
        return command.execute(args);
    }

    private static int explain(Exception e, PrintStream out, PrintStream err) {
        switch (e) {
            case Refused _, IOException _, Await.Overdue _ ->
                    say(err, e.getMessage() == null ? e.toString() : e.getMessage());
            default -> e.printStackTrace(err);
        }
        if (e instanceof Refused refused && refused.isUsage()) {
            return CommandLine.ExitCode.USAGE;
        }
        out.printf(
                "UNKNOWN: 0 operations, 0 faults, seed unknown (%s: the suite failed)%n",
                FailureKind.NOT_JUDGED.words());
        return Verdict.FAIL.exitCode();
    }

    private static void say(PrintStream err, String message) {
        err.println("mainstay: " + message);
    }
}
