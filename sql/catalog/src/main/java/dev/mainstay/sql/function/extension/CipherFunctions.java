package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.extension.DigestFunctions.raw;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Registers the ciphers of `pgcrypto`. It names no class of Bouncy Castle, so that a node loads
/// the library only when a cipher is used.
public final class CipherFunctions {

    private CipherFunctions() {}

    public static void register(Builtins builtins) {
        for (var name : List.of("encrypt", "decrypt", "encrypt_iv", "decrypt_iv")) {
            builtins.many(
                    "pg_" + name,
                    (_, a) -> {
                        var vector = a.length > 3 ? raw(a[2]) : new byte[0];
                        return Bytes.wrap(
                                RawCipher.parse(text(a[a.length - 1]))
                                        .run(name, raw(a[0]), raw(a[1]), vector));
                    });
        }
        registerPgp(builtins, "text", true);
        registerPgp(builtins, "bytea", false);
        builtins.one("pgp_key_id_w", (_, a) -> PgpDecryption.keyId(raw(a)))
                .many(
                        "pg_armor",
                        (_, a) ->
                                PgpArmor.encode(
                                        raw(a[0]),
                                        a.length > 1
                                                ? PgpArmor.headerLines(array(a[1]), array(a[2]))
                                                : ""))
                .one("pg_dearmor", (_, a) -> Bytes.wrap(PgpArmor.parse(text(a)).decode()))
                .rows("pgp_armor_headers", (_, a) -> PgpArmor.parse(text(a[0])).headerRows());
    }

    private static void registerPgp(Builtins builtins, String type, boolean isText) {
        builtins.many(
                        "pgp_sym_encrypt_" + type,
                        (_, a) ->
                                new PgpEncryption(options(a, 2), isText)
                                        .withPassword(raw(a[0]), password(text(a[1]))))
                .many(
                        "pgp_pub_encrypt_" + type,
                        (_, a) ->
                                new PgpEncryption(options(a, 2), isText)
                                        .withKey(raw(a[0]), raw(a[1])))
                .many(
                        "pgp_sym_decrypt_" + type,
                        (_, a) ->
                                new PgpDecryption(options(a, 2), isText)
                                        .withPassword(raw(a[0]), password(text(a[1]))))
                .many(
                        "pgp_pub_decrypt_" + type,
                        (_, a) ->
                                new PgpDecryption(options(a, 3), isText)
                                        .withKey(
                                                raw(a[0]),
                                                raw(a[1]),
                                                a.length > 2 ? text(a[2]) : null));
    }

    private static PgpOptions options(@Nullable Object[] arguments, int index) {
        return new PgpOptions(index < arguments.length ? text(arguments[index]) : "");
    }

    private static char[] password(String text) {
        if (text.isEmpty()) {
            throw CipherErrors.illegalArgument();
        }
        return text.toCharArray();
    }
}
