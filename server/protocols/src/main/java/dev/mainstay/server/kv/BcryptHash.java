package dev.mainstay.server.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/// A password as etcd stores it. A user from a snapshot of etcd has one until the password is
/// changed.
final class BcryptHash {

    private static final Pattern FORM =
            Pattern.compile("\\$2[aby]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}");

    private BcryptHash() {}

    static boolean isHash(String stored) {
        return FORM.matcher(stored).matches();
    }

    /// Checks a password against a hash. Takes about 0.1 s at etcd's default cost.
    static boolean matches(String hash, String password) {
        return !password.isEmpty() && OpenBSDBCrypt.checkPassword(hash, password.getBytes(UTF_8));
    }
}
