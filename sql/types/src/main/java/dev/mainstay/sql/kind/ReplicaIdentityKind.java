package dev.mainstay.sql.kind;

/// `pg_class.relreplident`: which columns identify a row for logical replication.
public enum ReplicaIdentityKind implements LetterCode {
    /// The columns of the primary key.
    DEFAULT('d'),
    NOTHING('n'),
    FULL('f'),
    INDEX('i');

    private final char letter;

    ReplicaIdentityKind(char letter) {
        this.letter = letter;
    }

    public static ReplicaIdentityKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
