package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.LetterCode;
import java.util.Objects;

/// What a descriptor stores about the NOT NULL constraint of a column or a domain, beside the flag.
/// [NotNullConstraint] derives the rest.
///
/// @param name empty for the default name
/// @param origin whether the table has the constraint only because a parent has it
/// @param comment empty if there is none
@Copyable
public record NotNull(
        String name, boolean isNotValid, boolean isNoInherit, Origin origin, String comment)
        implements NotNullBuilder.With {

    public enum Origin implements LetterCode {
        /// Inherited in a partition, and local in any other table.
        USUAL('u'),
        LOCAL('l'),
        INHERITED('i');

        private final char letter;

        Origin(char letter) {
            this.letter = letter;
        }

        @Override
        public char letter() {
            return letter;
        }
    }

    /// The usual constraint, and the only one of releases up to 0.3.
    public static final NotNull PLAIN = new NotNull("", false, false, Origin.USUAL, "");

    /// Returns whether the constraint goes when the parents drop theirs.
    public boolean isInheritedOnly(boolean isPartition) {
        return origin == Origin.INHERITED || (origin == Origin.USUAL && isPartition);
    }

    static void write(CatalogFieldWriter to, NotNull notNull) {
        to.section().optional(notNull.equals(PLAIN) ? null : notNull, NotNull::writeFields);
    }

    private static void writeFields(CatalogFieldWriter to, NotNull notNull) {
        to.text(notNull.name)
                .flag(notNull.isNotValid)
                .flag(notNull.isNoInherit)
                .letter(notNull.origin.letter())
                .text(notNull.comment);
    }

    static NotNull read(CatalogFieldReader from) {
        return Objects.requireNonNullElse(from.optional(NotNull::readFields), PLAIN);
    }

    private static NotNull readFields(CatalogFieldReader from) {
        return new NotNull(
                from.name(),
                from.flag(),
                from.flag(),
                LetterCode.find(Origin.values(), from.letter()),
                from.text());
    }
}
