package dev.mainstay.sql.kind;

import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An index's access method; a row of `pg_am`.
public enum IndexMethod {
    BTREE(403),
    HASH(405),
    GIST(783),
    GIN(2742),
    SPGIST(4000),
    BRIN(3580),
    IVFFLAT(2_000_012_062),
    HNSW(2_000_012_064);

    private final int oid;
    private final String label = name().toLowerCase(Locale.ROOT);

    IndexMethod(int oid) {
        this.oid = oid;
    }

    public int oid() {
        return oid;
    }

    /// Returns the name that follows USING.
    public String label() {
        return label;
    }

    public static @Nullable IndexMethod find(String label) {
        for (var method : values()) {
            if (method.label.equals(label)) {
                return method;
            }
        }
        return null;
    }

    public static IndexMethod of(String label) {
        return Objects.requireNonNull(find(label), label);
    }

    public static IndexMethod of(int oid) {
        return Arrays.stream(values())
                .filter(method -> method.oid == oid)
                .findFirst()
                .orElseThrow();
    }

    /// Returns whether the method finds nearest neighbours, and comes with the extension `vector`.
    public boolean isForVectors() {
        return this == IVFFLAT || this == HNSW;
    }

    public boolean canHaveSeveralColumns() {
        return this != HASH && this != SPGIST && !isForVectors();
    }

    public boolean canInclude() {
        return this == BTREE || this == GIST || this == SPGIST;
    }

    /// Returns whether the method can enforce an exclusion constraint.
    public boolean canExclude() {
        return this != GIN && this != BRIN && !isForVectors();
    }

    /// Returns whether the method finds the rows for IS NULL.
    public boolean canSearchNulls() {
        return this != GIN && this != HASH && !isForVectors();
    }
}
