package dev.mainstay.jepsen.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A page of the manual, parsed into the steps that a reader would take.
///
/// - A `console` block has a command after each prompt, continued by a backslash. The command must
///   print the lines below it, in this order. `…` matches any text. [ShownOutput] says which
///   further lines it may print.
/// - An `sh` block has a command on each line.
/// - An `sql` block is run by `psql`, and must succeed.
/// - A `java` block that quotes the test of `client/example` is skipped: the gate runs that test.
/// - A block after `<!-- file: NAME -->` is saved as that file.
/// - A block after `<!-- not run: REASON -->` is skipped.
/// - A `java` block of a page about the SDK is skipped: the SDK's `DocsTest` compiles it.
///
/// Any other block is an error. A command must exit with 0 unless its comment ends in `fails`. A
/// command whose comment begins with `repeat until` is repeated until it behaves as shown.
///
/// @param name the path from the top of the checkout
record ManualPage(String name, String text) {

    static final Path CHECKOUT = Path.of(System.getProperty("mainstay.home", "")).toAbsolutePath();

    private static final Pattern BLOCK =
            Pattern.compile(
                    "(?ms)^(?:<!-- (file|not run): ([^\\n]+) -->\\n)?```(\\w*)\\n(.*?)^```$");

    private static final Pattern PROMPT =
            Pattern.compile("((?:db\\d,?|app)*)\\$ (.*)", Pattern.DOTALL);

    sealed interface Step {}

    record SaveFile(String name, String content) implements Step {}

    /// @param host the name in the prompt; empty for the reader's own machine
    record RunCommand(String host, String command, List<String> shown) implements Step {

        boolean fails() {
            return command.matches("(?s).*# [^\\n]*fails");
        }

        boolean repeats() {
            return command.contains("# repeat until");
        }
    }

    static ManualPage read(String name) throws IOException {
        return new ManualPage(name, Files.readString(CHECKOUT.resolve(name)));
    }

    /// Returns the names of the README and of all pages in `docs/`.
    static List<String> names() throws IOException {
        var names = new ArrayList<>(List.of("README.md"));
        try (var files = Files.walk(CHECKOUT.resolve("docs"))) {
            files.map(file -> CHECKOUT.relativize(file).toString())
                    .filter(name -> name.endsWith(".md"))
                    .sorted()
                    .forEach(names::add);
        }
        return names;
    }

    /// Returns the text without its fenced blocks.
    String prose() {
        return BLOCK.matcher(text).replaceAll("");
    }

    List<Step> steps() {
        var steps = new ArrayList<Step>();
        for (var block : BLOCK.matcher(text).results().toList()) {
            var content = block.group(4);
            if ("file".equals(block.group(1))) {
                steps.add(new SaveFile(block.group(2), content));
            } else if (block.group(1) == null && !isCompiled(block.group(3))) {
                steps.addAll(commands(block.group(3), content));
            }
        }
        return steps;
    }

    private boolean isCompiled(String language) {
        return language.equals("java")
                && name.matches("README.md|docs/(reference/sdk|reference/jdbc|sql-over-grpc)\\.md");
    }

    private List<RunCommand> commands(String language, String content) {
        if (language.equals("java") && isPartOfTheExample(content)) {
            return List.of();
        }
        return switch (language) {
            case "console" -> transcript(content);
            case "sh" -> transcript(content.replaceAll("(?m)^(?=.)", "\\$ "));
            case "sql" ->
                    List.of(
                            new RunCommand(
                                    "",
                                    "psql -v ON_ERROR_STOP=1 <<'END'\n" + content + "END",
                                    List.of()));
            default ->
                    throw new IllegalStateException(
                            name + " has a block that is neither run nor marked:\n" + content);
        };
    }

    private static boolean isPartOfTheExample(String code) {
        var test =
                CHECKOUT.resolve(
                        "client/example/src/test/java/example/orders/OrderServiceTest.java");
        try {
            return Files.readAllLines(test).containsAll(code.lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<RunCommand> transcript(String content) {
        var commands = new ArrayList<RunCommand>();
        var lines = List.of(content.split("(?<!\\\\)\\n", -1));
        int next = 0;
        while (next < lines.size()) {
            var prompt = PROMPT.matcher(lines.get(next++));
            if (!prompt.matches()) {
                throw new IllegalStateException(
                        name + " has a block without a prompt:\n" + content);
            }
            var shown = new ArrayList<String>();
            while (next < lines.size() && !PROMPT.matcher(lines.get(next)).matches()) {
                shown.add(lines.get(next++));
            }
            shown.removeIf(String::isBlank);
            for (var host : prompt.group(1).split(",", -1)) {
                commands.add(new RunCommand(host, prompt.group(2), shown));
            }
        }
        return commands;
    }
}
