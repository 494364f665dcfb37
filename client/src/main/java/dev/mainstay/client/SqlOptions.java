package dev.mainstay.client;

import com.google.protobuf.ByteString;
import dev.mainstay.client.internal.ScramLogin;
import dev.mainstay.client.internal.Threads;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.SqlLogin;
import java.util.Locale;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/// Where and as whom a [Sql] runs its statements. Immutable.
///
/// @param password empty for none
/// @param minRevision the revision that reads must see
record SqlOptions(
        CallContext calls, Shared shared, SqlLogin login, String password, long minRevision) {

    private static final String ISOLATION = "default_transaction_isolation";

    /// What all views of one [Database] share.
    static final class Shared {

        /// Further asynchronous statements queue, so that a burst does not take all of a node's
        /// connection slots.
        private static final int ASYNC_MAX = 64;

        final AtomicLong token = new AtomicLong();
        final ThreadPoolExecutor statements =
                new ThreadPoolExecutor(
                        ASYNC_MAX,
                        ASYNC_MAX,
                        5,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        run -> Threads.unstarted("mainstay-sql", run));

        private final String user;
        private final String password;

        Shared(String user, String password) {
            this.user = user;
            this.password = password;
            statements.allowCoreThreadTimeOut(true);
        }
    }

    static SqlOptions of(CallContext calls, Shared shared) {
        // SqlValues reads these formats, whatever the role's settings are.
        var login =
                SqlLogin.newBuilder()
                        .setRequireLeader(calls.pin() == null)
                        .putSettings("application_name", "Mainstay SDK")
                        .putSettings("datestyle", "ISO")
                        .putSettings("bytea_output", "hex")
                        .putSettings("extra_float_digits", "1");
        return new SqlOptions(calls, shared, login.build(), "", 0).as(shared.user, shared.password);
    }

    SqlOptions as(String role, String itsPassword) {
        var token = itsPassword.isEmpty() ? ByteString.EMPTY : ScramLogin.token(itsPassword);
        var other = login.toBuilder().setUser(role).setScramToken(token).build();
        return new SqlOptions(calls, shared, other, itsPassword, minRevision);
    }

    SqlOptions with(UnaryOperator<SqlLogin.Builder> change) {
        var other = change.apply(login.toBuilder()).build();
        return new SqlOptions(calls, shared, other, password, minRevision);
    }

    SqlOptions reading(ReadMode mode) {
        var read = ReadRequest.newBuilder();
        mode.writeTo(read);
        var name = read.getMode().name().toLowerCase(Locale.ROOT);
        var other =
                login.toBuilder()
                        .setRequireLeader(calls.pin() == null && name.matches("strict|bounded"))
                        .putSettings("ha.read_mode", name)
                        .putSettings("ha.route", "local")
                        .putSettings("default_transaction_read_only", "on");
        if (read.getMaxStalenessMillis() > 0) {
            long millis = Math.min(read.getMaxStalenessMillis(), Integer.MAX_VALUE);
            other.putSettings("ha.max_staleness", Long.toString(millis));
        }
        return new SqlOptions(calls, shared, other.build(), password, read.getToken());
    }

    boolean readsAtHome() {
        return login.getSettingsOrDefault("ha.route", "").equals("local");
    }

    /// Chooses the isolation level of a closure, unless the application has. A follower refuses
    /// SERIALIZABLE, as a standby of PostgreSQL does.
    SqlOptions forClosure() {
        var level = readsAtHome() ? "repeatable read" : "serializable";
        return login.containsSettings(ISOLATION)
                ? this
                : with(it -> it.putSettings(ISOLATION, level));
    }

    long timeoutNanos() {
        return Mainstay.nanos(calls.timeout());
    }

    /// Leaves out the password.
    @Override
    public String toString() {
        return login.getUser() + "@" + login.getDatabase();
    }
}
