package dev.mainstay.server.movein;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// One table's number of rows and checksum, on both sides. A checksum is the sum of the rows'
/// hashes, so it does not depend on their order or on a collation. A row is hashed as UTF-8 text,
/// whose form [SqlConnection] fixes.
record Checksums(List<String> expected, List<String> found) {

    /// Reads the table on both sides at once.
    static Checksums of(SourceTable table, SqlConnection source, SqlConnection target) {
        var query = query(table);
        var ofSource = CompletableFuture.supplyAsync(() -> source.rows(query).getFirst());
        var found = target.rows(query).getFirst();
        return new Checksums(join(ofSource), found);
    }

    boolean agree() {
        return expected.equals(found);
    }

    /// Describes the result for the operator.
    @Override
    public String toString() {
        return agree()
                ? found.getFirst() + " rows, equal"
                : "DIFFERENT, with %s rows on the source and %s on the target"
                        .formatted(expected.getFirst(), found.getFirst());
    }

    private static String query(SourceTable table) {
        var hash = "md5(" + table.rowInUtf8() + ")";
        return "SELECT count(*), sum(('x' || left(%s, 16))::bit(64)::bigint) FROM ONLY %s"
                .formatted(hash, table.sql());
    }

    private static List<String> join(CompletableFuture<List<String>> row) {
        try {
            return row.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof MoveInFailure failure ? failure : e;
        }
    }
}
