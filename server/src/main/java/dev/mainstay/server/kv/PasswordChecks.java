package dev.mainstay.server.kv;

import dev.mainstay.server.security.LoginThrottle;
import dev.mainstay.sql.access.ScramSecret;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Checks passwords of the key-value API's users. Any thread that may block.
final class PasswordChecks {

    /// For users that do not exist: they take as long as others.
    private static final ScramSecret NOBODYS = ScramSecret.of("nobody's");

    /// Less than etcdctl waits for its token.
    private static final Duration MAJORITY_WAIT = Duration.ofSeconds(1);

    private final AccountStore book;
    private final LoginThrottle throttle;

    PasswordChecks(AccountStore book, LoginThrottle throttle) {
        this.book = book;
        this.throttle = throttle;
    }

    /// Returns a token. Before `auth enable` only users with a password get one, by which
    /// administrators are known; the others hear, as from etcd, that they need none.
    String signOn(String name, String password, String from)
            throws Rejection, InterruptedException {
        var accounts = accountsFor(name, password, from);
        if (!accounts.isOn() && secret(accounts, name) == null) {
            throw new Rejection(EtcdError.AUTH_NOT_ENABLED);
        }
        check(accounts, name, password, from);
        if (accounts.tokenKey().isEmpty()) {
            accounts = accounts.withTokenKey(book.withTokenKey().tokenKey());
        }
        throttle.succeeded("etcd", name, from, "password");
        return AuthTokens.give(accounts, name, System.currentTimeMillis());
    }

    /// The newest accounts. Without a majority this node's own are used if they accept the
    /// password, so that `status` and `backup` work. They never refuse one: it may be newer.
    private Accounts accountsFor(String name, String password, String from)
            throws Rejection, InterruptedException {
        try {
            return book.newestWithin(MAJORITY_WAIT);
        } catch (Rejection noMajority) {
            var local = book.local();
            if (isRight(local, name, password)) {
                return local;
            }
        }
        try {
            return book.newest();
        } catch (Rejection noMajority) {
            throttle.failed("etcd", name, from, "not accepted by this node, which has no majority");
            throw noMajority;
        }
    }

    private static @Nullable ScramSecret secret(Accounts accounts, String name) {
        var user = accounts.users().get(name);
        return user == null ? null : ScramSecret.parse(user.getPassword().toStringUtf8());
    }

    private boolean isRight(Accounts accounts, String name, String password) {
        var stored = secret(accounts, name);
        return (stored == null ? NOBODYS : stored).matches(password)
                && stored != null
                && !book.isExpired(name, System.currentTimeMillis());
    }

    /// For those who come every few seconds: who fails is told all the same.
    void check(Accounts accounts, String name, String password, String from)
            throws Rejection, InterruptedException {
        var user = accounts.users().get(name);
        if (user != null && user.getOptions().getNoPassword()) {
            throw new Rejection(EtcdError.NO_PASSWORD_USER);
        }
        if (!isRight(accounts, name, password)) {
            throttle.failed("etcd", name, from, "wrong password, or no such user");
            throw new Rejection(EtcdError.AUTH_FAILED);
        }
    }
}
