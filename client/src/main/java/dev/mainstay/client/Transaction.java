package dev.mainstay.client;

import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.TxnRequest;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An atomic if-then-else, like etcd's `Txn`: conditions, the operations to run if all of them
/// hold, and the operations to run otherwise. It takes effect at one revision or not at all.
///
/// A transaction may have at most 128 conditions, and 128 operations per branch. It may put a key
/// only once on each path. The class is immutable: each method returns a modified copy.
public final class Transaction {

    private final TxnRequest wire;
    private final @Nullable TransactionId id;

    private Transaction(TxnRequest wire, @Nullable TransactionId id) {
        this.wire = wire;
        this.id = id;
    }

    /// Creates a transaction without conditions.
    public static Transaction of(Operation... operations) {
        return when().then(operations);
    }

    public static Transaction when(Compare... conditions) {
        var wire = TxnRequest.newBuilder();
        for (var condition : conditions) {
            wire.addCompare(condition.wire());
        }
        return new Transaction(wire.build(), null);
    }

    /// Appends operations to the branch that runs if all conditions hold.
    public Transaction then(Operation... operations) {
        return new Transaction(wire.toBuilder().addAllSuccess(wire(operations)).build(), id);
    }

    /// Appends operations to the branch that runs if any condition fails.
    public Transaction otherwise(Operation... operations) {
        return new Transaction(wire.toBuilder().addAllFailure(wire(operations)).build(), id);
    }

    /// Sets an id from [Database#newTransactionId]. An application that stores the id can ask for
    /// the outcome or resend the transaction after it has crashed. Without this, each call gets a
    /// new id.
    public Transaction withId(TransactionId newId) {
        return new Transaction(wire, newId);
    }

    private static List<RequestOp> wire(Operation... operations) {
        return Arrays.stream(operations).map(Operation::wire).toList();
    }

    TxnRequest wire() {
        return wire;
    }

    @Nullable TransactionId id() {
        return id;
    }
}
