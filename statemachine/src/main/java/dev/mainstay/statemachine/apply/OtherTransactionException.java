package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.TxnId;
import java.io.Serial;

/// Thrown when a transaction reuses the id of a different transaction that was already applied.
public final class OtherTransactionException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    OtherTransactionException(TxnId id) {
        super("another transaction was carried out: " + id);
    }
}
