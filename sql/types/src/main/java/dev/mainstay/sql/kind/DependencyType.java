package dev.mainstay.sql.kind;

/// `pg_depend.deptype`: what dropping an object does to an object that depends on it.
public enum DependencyType implements LetterCode {
    NORMAL('n'),
    AUTO('a'),
    INTERNAL('i'),
    EXTENSION('e'),
    /// A partition's index, key or trigger goes with that of the partitioned table, and only with
    /// it.
    PARTITION_PRIMARY('P');

    private final char letter;

    DependencyType(char letter) {
        this.letter = letter;
    }

    @Override
    public char letter() {
        return letter;
    }
}
