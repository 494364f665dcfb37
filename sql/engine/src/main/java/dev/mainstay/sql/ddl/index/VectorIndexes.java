package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.type.Oids;

/// The limits of `hnsw` and `ivfflat` indexes. They are pgvector's, so that a dump restores there.
final class VectorIndexes {

    private VectorIndexes() {}

    /// Checks the type modifier of the indexed column or expression.
    static void checkDimensions(IndexMethod method, int operatorClass, int typmod) {
        if (typmod < 0) {
            throw SqlErrors.invalidParameter("column does not have dimensions");
        }
        var name = OperatorClass.of(operatorClass).name();
        if (typmod == 1
                && method == IndexMethod.IVFFLAT
                && (name.endsWith("_ip_ops") || name.endsWith("_cosine_ops"))) {
            throw SqlErrors.invalidParameter(
                    "dimensions must be greater than one for this opclass");
        }
        int most =
                switch (OperatorClass.of(operatorClass).input()) {
                    case Oids.VECTOR -> 2_000;
                    case Oids.HALFVEC -> 4_000;
                    case Oids.SPARSEVEC -> Integer.MAX_VALUE;
                    default -> 64_000;
                };
        if (typmod > most) {
            throw SqlErrors.limitExceeded(
                    "column cannot have more than %d dimensions for %s index"
                            .formatted(most, method.label()));
        }
    }

    static void checkOptions(Index index) {
        if (option(index, "ef_construction", "64") < 2 * option(index, "m", "16")) {
            throw SqlErrors.invalidParameter(
                    "ef_construction must be greater than or equal to 2 * m");
        }
    }

    private static double option(Index index, String name, String otherwise) {
        return StorageParameters.integer(name, index.options().getOrDefault(name, otherwise));
    }
}
