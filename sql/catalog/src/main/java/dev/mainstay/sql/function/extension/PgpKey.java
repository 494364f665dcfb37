package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.CheckedList;
import java.io.IOException;
import java.util.Objects;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPKeyPair;
import org.bouncycastle.openpgp.PGPKeyRing;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSecretKeyRing;
import org.bouncycastle.openpgp.bc.BcPGPObjectFactory;
import org.bouncycastle.openpgp.operator.bc.BcPBESecretKeyDecryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;
import org.jspecify.annotations.Nullable;

/// An exported OpenPGP key. As in pgcrypto, it must have exactly one subkey that can encrypt.
record PgpKey(PGPKeyRing ring, PGPPublicKey subkey) {

    static PgpKey parse(byte[] exported) throws IOException {
        var objects = new BcPGPObjectFactory(exported);
        if (!(objects.nextObject() instanceof PGPKeyRing ring)) {
            throw CipherErrors.of(
                    exported.length == 0
                            ? "No encryption key found"
                            : "Unexpected packet in key data");
        }
        if (objects.nextObject() != null) {
            throw CipherErrors.of("Several keys given - pgcrypto does not handle keyring");
        }
        var subkeys = new CheckedList<PGPPublicKey>();
        ring.getPublicKeys().forEachRemaining(subkeys::add);
        subkeys.removeFirst();
        subkeys.removeIf(key -> !key.isEncryptionKey());
        if (subkeys.size() != 1) {
            throw CipherErrors.of(
                    subkeys.isEmpty()
                            ? "No encryption key found"
                            : "Several subkeys not supported");
        }
        return new PgpKey(ring, subkeys.getFirst());
    }

    PGPPublicKey forEncryption() {
        if (ring instanceof PGPSecretKeyRing) {
            throw CipherErrors.of("Refusing to encrypt with secret key");
        }
        return subkey;
    }

    PGPKeyPair forDecryption(@Nullable String password) throws PGPException {
        if (!(ring instanceof PGPSecretKeyRing secrets)) {
            throw CipherErrors.of("Cannot decrypt with public key");
        }
        var secret = secrets.getSecretKey(subkey.getKeyID());
        if (password == null && secret.getS2KUsage() != 0) {
            throw CipherErrors.of("Need password for secret key");
        }
        checkDerivation(secret.getS2K());
        return secret.extractKeyPair(
                new BcPBESecretKeyDecryptorBuilder(new BcPGPDigestCalculatorProvider())
                        .build(Objects.requireNonNullElse(password, "").toCharArray()));
    }

    /// Refuses Argon2, as pgcrypto does. The data would decide how much memory the node takes.
    static void checkDerivation(@Nullable S2K derivation) {
        if (derivation != null && derivation.getType() > S2K.SALTED_AND_ITERATED) {
            throw CipherErrors.of("Bad S2K mode");
        }
    }
}
