package dev.mainstay.sql.access;

import com.ongres.stringprep.Tables;
import java.text.Normalizer;
import java.util.Arrays;

/// Normalizes a password by SASLprep (RFC 4013) as PostgreSQL's `pg_saslprep` does, with the
/// character tables of the OnGres library.
///
/// A client normalizes the password before it computes its proof, so the server must get the same
/// result as libpq. The library's own profile does not: PostgreSQL checks the characters before
/// NFKC, not after it, and maps a zero width space to a space, not to nothing.
final class SaslPrep {

    private SaslPrep() {}

    /// Returns the normalized password, or the password unchanged if SASLprep refuses it.
    static String normalize(String password) {
        var mapped =
                password.codePoints()
                        .map(c -> Tables.prohibitionNonAsciiSpace(c) ? ' ' : c)
                        .filter(c -> !Tables.mapToNothing(c))
                        .toArray();
        if (mapped.length == 0
                || Arrays.stream(mapped).anyMatch(SaslPrep::isProhibited)
                || breaksBidiRule(mapped)) {
            return password;
        }
        return Normalizer.normalize(new String(mapped, 0, mapped.length), Normalizer.Form.NFKC);
    }

    private static boolean isProhibited(int c) {
        return Tables.prohibitionAsciiControl(c)
                || Tables.prohibitionNonAsciiControl(c)
                || Tables.prohibitionPrivateUse(c)
                || Tables.prohibitionNonCharacterCodePoints(c)
                || Tables.prohibitionSurrogateCodes(c)
                || Tables.prohibitionInappropriatePlainText(c)
                || Tables.prohibitionInappropriateCanonicalRepresentation(c)
                || Tables.prohibitionChangeDisplayProperties(c)
                || Tables.prohibitionTaggingCharacters(c)
                || Tables.unassignedCodePoints(c);
    }

    /// Text with a right-to-left letter must begin and end with such a letter, and must have no
    /// left-to-right letter.
    private static boolean breaksBidiRule(int[] text) {
        return Arrays.stream(text).anyMatch(Tables::bidirectionalPropertyRorAL)
                && (Arrays.stream(text).anyMatch(Tables::bidirectionalPropertyL)
                        || !Tables.bidirectionalPropertyRorAL(text[0])
                        || !Tables.bidirectionalPropertyRorAL(text[text.length - 1]));
    }
}
