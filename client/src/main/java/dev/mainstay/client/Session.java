package dev.mainstay.client;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/// A store that reads its own writes and never goes back in time, on any node: each read waits for
/// the newest revision that the session has seen. A session is thread-safe and cheap, and need not
/// be closed.
///
/// To let another service see this session's writes, send it [#token], for example in a cookie, and
/// call [#advanceTo] there.
public final class Session implements KeyValueStore {

    private final AtomicLong token = new AtomicLong();
    private final StoreCalls store;

    Session(CallContext calls) {
        store =
                new StoreCalls(
                        new CallContext(
                                calls.cluster(), calls.timeout(), calls.pin(), this::advanceTo));
    }

    /// Returns the newest revision that this session has seen, or 0 if it has seen none.
    public long token() {
        return token.get();
    }

    /// Makes later reads see at least `revision`. A revision below the current token has no effect.
    public void advanceTo(long revision) {
        if (revision > token.get()) {
            token.accumulateAndGet(revision, Math::max);
        }
    }

    @Override
    public CompletionStage<RangeResult> getAllAsync(KeyRange range, RangeOptions options) {
        return store.getAllAsync(range, options.mode(options.modeOr(ReadMode.session(token()))));
    }

    @Override
    public CompletionStage<PutResult> putAsync(Bytes key, Bytes value, PutOptions options) {
        return store.putAsync(key, value, options);
    }

    @Override
    public CompletionStage<DeleteResult> deleteAsync(KeyRange range, boolean returnsPrevious) {
        return store.deleteAsync(range, returnsPrevious);
    }

    @Override
    public CompletionStage<TransactionResult> transactionAsync(Transaction transaction) {
        return store.transactionAsync(transaction);
    }
}
