package dev.mainstay.statemachine.command;

import java.util.List;

/// The result of applying one command on this member.
///
/// @param isRepeated whether the id was already known, so that this is an earlier attempt's
///   verdict, without answers
/// @param answers for a KvTxn whose client waits here, one per operation of the chosen branch; else
///   empty
public record CommandResult(TxnId id, Verdict verdict, boolean isRepeated, List<KvAnswer> answers) {

    public CommandResult {
        answers = List.copyOf(answers);
    }
}
