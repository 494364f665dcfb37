package dev.mainstay.server.kv;

import dev.mainstay.server.security.AccountDirectory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Shows the accounts of an [AccountStore] to the node's access control.
record StoredAccountDirectory(AccountStore store, PasswordChecks passwords)
        implements AccountDirectory {

    @Override
    public boolean isAuthEnabled() {
        return store.now().isOn();
    }

    @Override
    public boolean hasPasswords() {
        return store.merged().hasPasswords();
    }

    @Override
    public List<String> superusers() {
        return store.merged().sql().entrySet().stream()
                .filter(role -> role.getValue().isSuperuser() && role.getValue().canLogin())
                .map(role -> role.getKey())
                .toList();
    }

    @Override
    public @Nullable Account find(String name) {
        return store.account(name);
    }

    @Override
    public boolean isMember(String name, String group) {
        return store.isMember(name, group);
    }

    @Override
    public @Nullable String userOf(String token) {
        try {
            return store.tokens().user(store.local(), token, System.currentTimeMillis());
        } catch (Rejection _) {
            return null;
        }
    }

    @Override
    public boolean isPassword(String name, String password, String from)
            throws InterruptedException {
        try {
            passwords.check(store.local(), name, password, from);
            return true;
        } catch (Rejection _) {
            return false;
        }
    }
}
