package dev.mainstay.statemachine.apply;

import java.io.Serial;

/// Thrown when the answer of a transaction exceeds its [AnswerBudget].
public final class AnswerTooLargeException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    AnswerTooLargeException() {
        super("what was found does not fit into one answer");
    }
}
