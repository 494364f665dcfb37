package dev.mainstay.server.kv;

import dev.mainstay.server.security.LoginThrottle;
import dev.mainstay.sql.access.ScramSecret;
import java.time.Duration;

/// Checks the passwords of the etcd API's users. Call it from any thread that may block.
final class PasswordChecks {

    /// A dummy secret, so that checking an unknown user takes as long as checking a real one.
    private static final ScramSecret DUMMY_SECRET = ScramSecret.of("nobody's");

    /// Shorter than etcdctl's timeout for its token.
    private static final Duration MAJORITY_WAIT = Duration.ofSeconds(1);

    private final AccountStore accountStore;
    private final LoginThrottle throttle;

    PasswordChecks(AccountStore accountStore, LoginThrottle throttle) {
        this.accountStore = accountStore;
        this.throttle = throttle;
    }

    /// Authenticates a user and returns a token. Before `auth enable` only users with a password
    /// get one, which identifies administrators. The others get etcd's error that authentication is
    /// not enabled.
    String authenticate(String name, String password, String from)
            throws Rejection, InterruptedException {
        Accounts accounts;
        try {
            accounts = accountStore.newestWithin(MAJORITY_WAIT);
        } catch (Rejection noMajority) {
            // This node's own accounts may accept a password, so that `status` and `backup` still
            // work. The accounts may be stale, so a mismatch does not prove a wrong password.
            var local = accountStore.local();
            if (isRight(local, name, password)) {
                requirePasswordLogin(local, name);
                return logIn(local, name, from);
            }
            accounts = newestAccounts(name, from);
        }
        if (!accounts.isOn() && secret(accounts, name).isEmpty()) {
            throw new Rejection(EtcdError.AUTH_NOT_ENABLED);
        }
        check(accounts, name, password, from);
        if (accounts.tokenKey().isEmpty()) {
            accountStore.prepareTokenKey();
            accounts = accounts.withTokenKey(accountStore.local().tokenKey());
        }
        return logIn(accounts, name, from);
    }

    private String logIn(Accounts accounts, String name, String from) throws Rejection {
        throttle.succeeded("etcd", name, from, "password");
        return accountStore.tokens().issue(accounts, name, System.currentTimeMillis());
    }

    private Accounts newestAccounts(String name, String from)
            throws Rejection, InterruptedException {
        try {
            return accountStore.newest();
        } catch (Rejection noMajority) {
            throttle.failed("etcd", name, from, "not accepted by this node, which has no majority");
            throw noMajority;
        }
    }

    private static void requirePasswordLogin(Accounts accounts, String name) throws Rejection {
        var user = accounts.users().get(name);
        if (user != null && user.getOptions().getNoPassword()) {
            throw new Rejection(EtcdError.NO_PASSWORD_USER);
        }
    }

    /// Returns the stored form of a user's password; empty if there is none.
    private static String secret(Accounts accounts, String name) {
        var user = accounts.users().get(name);
        return user == null ? "" : user.getPassword().toStringUtf8();
    }

    private boolean isRight(Accounts accounts, String name, String password) {
        return matches(secret(accounts, name), password)
                && !accountStore.isExpired(name, System.currentTimeMillis());
    }

    private static boolean matches(String secret, String password) {
        if (BcryptHash.isHash(secret)) {
            return BcryptHash.matches(secret, password);
        }
        var stored = ScramSecret.parse(secret);
        return (stored == null ? DUMMY_SECRET : stored).matches(password) && stored != null;
    }

    /// Checks a password without recording a successful login, for callers such as monitors that
    /// come every few seconds. Failures are recorded.
    void check(Accounts accounts, String name, String password, String from)
            throws Rejection, InterruptedException {
        requirePasswordLogin(accounts, name);
        if (!isRight(accounts, name, password)) {
            throttle.failed("etcd", name, from, "wrong password, or no such user");
            throw new Rejection(EtcdError.AUTH_FAILED);
        }
    }
}
