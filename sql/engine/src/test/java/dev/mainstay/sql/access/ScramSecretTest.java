package dev.mainstay.sql.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The expected results are those of PostgreSQL 15.
class ScramSecretTest {

    /// The Roman numeral nine as one character, which SASLprep turns into two letters.
    private static final String NINE = "\u2168";

    @Test
    void verifierOfPostgres_matchesBothSpellings() {
        var secret =
                parse(
                        "SCRAM-SHA-256$4096:9CdDJfwznFNuO7gZewHuJA==$"
                                + "KsoUAuMZR9lJYjym6unJmrpwCzNqR4ub0OLoLAxfdLA=:"
                                + "3FcFo6f6kscMjGHrx3P+B/W0Es2DRsd2AOwG+olK/OY=");

        assertThat(secret.matches(NINE)).isTrue();
        assertThat(secret.matches("IX")).isTrue();
        assertThat(secret.matches("ix")).isFalse();
    }

    @Test
    void verifierOfAReleasedBuild_whichHadNoSaslPrep_stillMatches() {
        var secret =
                parse(
                        "SCRAM-SHA-256$4096:YcyBsW/5T3r3hZoBt3ZyBg==$"
                                + "l4c3wl8RAxd2SiEbT6wSahmYX/KTpWWAYm9oA6Qumj0=:"
                                + "dHgix61pGFGOUJZBYoR0ZEQux/h6mqU7uCs9geOZfOo=");

        assertThat(secret.matches(NINE)).isTrue();
        assertThat(secret.matches("IX")).isFalse();
    }

    @Test
    void saslPrep_mapsSpaces_dropsSoftHyphens_andComposes() {
        assertThat(SaslPrep.normalize("a\u00a0b\u200bc")).isEqualTo("a b c");
        assertThat(SaslPrep.normalize("I\u00adX")).isEqualTo("IX");
        assertThat(SaslPrep.normalize("U\u0308")).isEqualTo("Ü");
        // The result mixes directions, but only the input is checked.
        assertThat(SaslPrep.normalize("\u2135a")).isEqualTo("\u05d0a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\u00ad", // nothing is left
                NINE + "\u0007", // a control character
                NINE + "\ud83d\ude00", // unassigned in Unicode 3.2
                "\u1d2c", // unassigned, though NFKC would turn it into A
                "a\u0340", // prohibited, though NFKC would replace it
                "\u0627\u00a01" // right-to-left text that ends in a digit
            })
    void passwordThatSaslPrepRefuses_isUsedUnchanged(String password) {
        assertThat(SaslPrep.normalize(password)).isEqualTo(password);
        assertThat(ScramSecret.of(password).matches(password)).isTrue();
    }

    private static ScramSecret parse(String verifier) {
        return Objects.requireNonNull(ScramSecret.parse(verifier));
    }
}
