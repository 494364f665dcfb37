package dev.mainstay.sql.kind;

/// A constant that PostgreSQL's catalogs show as one letter. Descriptors store the same letter, so
/// it never changes.
public interface LetterCode {

    char letter();

    /// Returns the constant with this letter, which must exist.
    static <T extends LetterCode> T find(T[] constants, char letter) {
        for (var constant : constants) {
            if (constant.letter() == letter) {
                return constant;
            }
        }
        var type = constants[0].getClass().getSimpleName();
        throw new IllegalArgumentException("no " + type + " has the letter " + letter);
    }
}
