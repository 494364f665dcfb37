package dev.mainstay.statemachine.apply;

import java.io.Serial;

/// What a transaction found does not fit into one answer ([AnswerBudget]).
public final class AnswerTooLargeException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    AnswerTooLargeException() {
        super("what was found does not fit into one answer");
    }
}
