package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.MessageDigests;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A client's name for a transaction that must commit at most once.
///
/// @param database the oid of the session's database
/// @param role the oid of the session user
public record IdempotencyKey(int database, int role, String text) {

    /// The name of the setting, and of the constraint that a repeated transaction violates.
    public static final String SETTING = "ha.idempotency_key";

    private static final int HASH_BYTES = 16;

    /// Returns whether a transaction that changes nothing uses the key up. A client opts out by a
    /// prefix of the key.
    public boolean isRecordedWithoutChanges() {
        return !text.startsWith("ha.if_written:");
    }

    /// Returns where the store has the key's record.
    Key stored() {
        var digest = MessageDigests.sha256();
        digest.update(new ByteSink(8).int32(database).int32(role).toByteArray());
        var hash = digest.digest(text.getBytes(StandardCharsets.UTF_8));
        var key =
                new ByteSink(2 + HASH_BYTES)
                        .int8(Keyspace.CATALOG)
                        .int8(CatalogPrefix.IDEMPOTENCY_KEY)
                        .raw(Arrays.copyOf(hash, HASH_BYTES));
        return Key.wrap(key.toByteArray());
    }

    /// Returns the error for a transaction whose key another transaction has committed.
    SqlException repeated() {
        return new SqlException(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"" + SETTING + "\"")
                .withDetail(
                        "A transaction with the key \"%s\" was committed before.".formatted(text))
                .about(null, null, null, null, SETTING);
    }
}
