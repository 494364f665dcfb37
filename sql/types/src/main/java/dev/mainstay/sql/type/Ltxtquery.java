package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A value of the extension type `ltxtquery`: a condition on the labels of an [Ltree], wherever
/// they stand. No method is recursive, so a condition may nest to any depth.
///
/// @param postfix the operators in postfix order, with [#WORD] for the next of `words`
public record Ltxtquery(String postfix, List<LabelPattern> words) {

    private static final char WORD = 'w';

    /// The operators by rising precedence, behind the parenthesis that no operator closes.
    private static final String PRECEDENCE = "(|&!";

    private static final int WORD_BYTES_MAX = 255;
    private static final int ALL_BYTES_MAX = 65_535;

    static Ltxtquery parse(String text) {
        var scanner = new LabelScanner("ltxtquery", text);
        var postfix = new StringBuilder();
        var pending = new StringBuilder();
        var words = new CheckedList<LabelPattern>();
        int bytes = 0;
        while (true) {
            words.add(operand(scanner, pending));
            postfix.append(WORD);
            if (bytes > ALL_BYTES_MAX) {
                throw SqlErrors.invalidParameter("value is too big");
            }
            int length = words.getLast().word().getBytes(StandardCharsets.UTF_8).length;
            if (length > WORD_BYTES_MAX) {
                throw SqlErrors.invalidParameter("operand is too long");
            }
            bytes += length + 1;
            for (scanner.skipSpace(); scanner.accept(')'); scanner.skipSpace()) {
                flush('|', pending, postfix);
                if (pending.isEmpty()) {
                    throw SqlErrors.syntax("syntax error");
                }
                pending.setLength(pending.length() - 1);
            }
            boolean isAnd = scanner.accept('&');
            flush(isAnd ? '&' : '|', pending, postfix);
            if (!isAnd && !scanner.accept('|')) {
                break;
            }
            pending.append(isAnd ? '&' : '|');
        }
        if (!scanner.isAtEnd() || !pending.isEmpty()) {
            throw SqlErrors.syntax("syntax error");
        }
        return new Ltxtquery(postfix.toString(), List.copyOf(words));
    }

    /// Reads a word, and adds the `!` and `(` before it to the pending operators.
    private static LabelPattern operand(LabelScanner scanner, StringBuilder pending) {
        for (scanner.skipSpace(); !scanner.isAtLabel(); scanner.skipSpace()) {
            boolean isNot = scanner.accept('!');
            if (!isNot && !scanner.accept('(')) {
                throw SqlErrors.syntax("operand syntax error");
            }
            pending.append(isNot ? '!' : '(');
        }
        var word = scanner.modified(scanner.word());
        if (scanner.isAtLabel()) {
            throw SqlErrors.syntax("modifiers syntax error");
        }
        return word;
    }

    /// Moves the pending operators that bind at least as tightly as `next` to the output.
    private static void flush(char next, StringBuilder pending, StringBuilder postfix) {
        int top = pending.length();
        while (top > 0 && PRECEDENCE.indexOf(pending.charAt(top - 1)) >= PRECEDENCE.indexOf(next)) {
            postfix.append(pending.charAt(--top));
        }
        pending.setLength(top);
    }

    public boolean matches(Ltree path) {
        var labels = path.labels();
        var stack = new boolean[words.size()];
        int top = -1;
        int word = 0;
        for (int i = 0; i < postfix.length(); i++) {
            char step = postfix.charAt(i);
            if (step == WORD) {
                stack[++top] = labels.stream().anyMatch(words.get(word++)::matches);
            } else if (step == '!') {
                stack[top] = !stack[top];
            } else {
                boolean right = stack[top--];
                stack[top] = step == '&' ? stack[top] && right : stack[top] || right;
            }
        }
        return stack[0];
    }

    /// The text of a part of the condition, and the last of its steps.
    private record Part(String text, char step) {
        String asOperand() {
            return step == '|' ? "( " + text + " )" : text;
        }
    }

    @Override
    public String toString() {
        var stack = new CheckedList<Part>();
        int word = 0;
        for (int i = 0; i < postfix.length(); i++) {
            Interrupts.check();
            char step = postfix.charAt(i);
            if (step == WORD) {
                stack.add(new Part(words.get(word++).toString(), step));
                continue;
            }
            var right = stack.removeLast();
            var text =
                    step != '!'
                            ? stack.removeLast().asOperand() + " " + step + " " + right.asOperand()
                            : right.step == WORD ? "!" + right.text : "!( " + right.text + " )";
            stack.add(new Part(text, step));
        }
        return stack.getLast().text;
    }
}
