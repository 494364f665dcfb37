package dev.mainstay.sql.function.session;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.AdvisoryLocks;
import org.jspecify.annotations.Nullable;

/// `pg_advisory_lock` and its relatives. A lock's key is one int8 or two int4 values.
public final class LockFunctions {

    private LockFunctions() {}

    public static void register(Builtins builtins) {
        for (boolean isShared : new boolean[] {false, true}) {
            var suffix = isShared ? "lock_shared" : "lock";
            register(builtins, "pg_advisory_" + suffix, isShared, false, true);
            register(builtins, "pg_try_advisory_" + suffix, isShared, false, false);
            register(builtins, "pg_advisory_xact_" + suffix, isShared, true, true);
            register(builtins, "pg_try_advisory_xact_" + suffix, isShared, true, false);
            builtins.one(
                            "pg_advisory_un" + suffix + "_int8",
                            (call, number) -> locks(call).unlock(id(number), isShared))
                    .two(
                            "pg_advisory_un" + suffix + "_int4",
                            (call, a, b) -> locks(call).unlock(id(a, b), isShared));
        }
        builtins.zero(
                "pg_advisory_unlock_all",
                call -> {
                    locks(call).unlockAll();
                    return "";
                });
    }

    private static void register(
            Builtins builtins,
            String name,
            boolean isShared,
            boolean isOfTransaction,
            boolean waits) {
        builtins.one(
                        name + "_int8",
                        (call, number) -> lock(call, id(number), isShared, isOfTransaction, waits))
                .two(
                        name + "_int4",
                        (call, a, b) -> lock(call, id(a, b), isShared, isOfTransaction, waits));
    }

    private static Object lock(
            CallSite call,
            AdvisoryLocks.LockNumber id,
            boolean isShared,
            boolean isOfTransaction,
            boolean waits) {
        boolean isTaken = locks(call).lock(id, isShared, isOfTransaction, waits);
        return waits ? "" : (Object) isTaken;
    }

    private static AdvisoryLocks locks(CallSite call) {
        return call.env().session().advisoryLocks();
    }

    private static AdvisoryLocks.LockNumber id(@Nullable Object number) {
        return new AdvisoryLocks.LockNumber(number instanceof Long value ? value : 0, false);
    }

    private static AdvisoryLocks.LockNumber id(@Nullable Object high, @Nullable Object low) {
        long first = high instanceof Integer value ? value : 0;
        long second = low instanceof Integer value ? value : 0;
        return new AdvisoryLocks.LockNumber(first << 32 | (second & 0xFFFF_FFFFL), true);
    }
}
