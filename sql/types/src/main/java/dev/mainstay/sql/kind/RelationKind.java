package dev.mainstay.sql.kind;

/// `pg_class.relkind`. No `Relation` has the kind INDEX, because an index is a part of its table's
/// descriptor.
public enum RelationKind implements LetterCode {
    TABLE('r'),
    INDEX('i'),
    SEQUENCE('S'),
    VIEW('v'),
    MATERIALIZED_VIEW('m'),
    COMPOSITE_TYPE('c'),
    PARTITIONED_TABLE('p');

    private final char letter;

    RelationKind(char letter) {
        this.letter = letter;
    }

    /// Returns whether this is an ordinary or a partitioned table.
    public boolean isTable() {
        return this == TABLE || this == PARTITIONED_TABLE;
    }

    public static RelationKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
