package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.SqlException;
import java.io.IOException;
import org.bouncycastle.openpgp.PGPException;

/// An encryption or a decryption of OpenPGP data that a user has supplied.
@FunctionalInterface
interface PgpOperation<T> {

    T run() throws IOException, PGPException;

    /// Gives all failures one message, so that none tells how far a forged message was read. Bouncy
    /// Castle reports some malformed packets by unchecked exceptions.
    static <T> T checked(PgpOperation<T> work) {
        try {
            return work.run();
        } catch (SqlException e) {
            throw e;
        } catch (IOException | PGPException | RuntimeException _) {
            throw CipherErrors.corrupt();
        }
    }
}
