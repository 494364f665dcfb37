package dev.mainstay.server.kv;

import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.MonitorAccess;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Admits users with the role `root` or `monitor` to the metrics, by password or token. While auth
/// is disabled, it admits everybody.
final class AccountMonitors implements MonitorAccess {

    private static final String ROLE = "monitor";
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    private final AccountStore accountStore;
    private final PasswordChecks passwordChecks;
    private final Authenticators authenticators;

    AccountMonitors(
            AccountStore accountStore,
            PasswordChecks passwordChecks,
            Authenticators authenticators) {
        this.accountStore = accountStore;
        this.passwordChecks = passwordChecks;
        this.authenticators = authenticators;
    }

    @Override
    public boolean admit(@Nullable String authorization, @Nullable String operator, String from)
            throws InterruptedException {
        var accounts = accountStore.now();
        if (!accounts.isOn() || authenticators.isOperator(operator)) {
            return true;
        }
        if (authorization == null) {
            return false;
        }
        try {
            var user = user(accounts, authorization, from);
            return accounts.isRoot(user) || accounts.hasRole(user, ROLE);
        } catch (Rejection | IllegalArgumentException e) {
            return false;
        }
    }

    private String user(Accounts accounts, String authorization, String from)
            throws Rejection, InterruptedException {
        if (!authorization.startsWith(BASIC)) {
            var token =
                    authorization.startsWith(BEARER)
                            ? authorization.substring(BEARER.length())
                            : authorization;
            return accountStore.tokens().user(accounts, token, System.currentTimeMillis());
        }
        var said =
                new String(
                        Base64.getDecoder().decode(authorization.substring(BASIC.length())),
                        StandardCharsets.UTF_8);
        int colon = said.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("not user:password");
        }
        var name = said.substring(0, colon);
        passwordChecks.check(accounts, name, said.substring(colon + 1), from);
        return name;
    }
}
