package dev.mainstay.server.movein;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// Compares the tables of both sides. A table's checksum is the sum of its rows' hashes, so it does
/// not depend on their order or on a collation. A row is hashed as UTF-8 text, whose form
/// [SqlConnection] fixes.
final class Checksums {
    private Checksums() {}

    /// Prints a line for each table, and returns the names of those that differ.
    static List<String> compare(
            List<SourceTable> tables,
            SqlConnection source,
            SqlConnection target,
            Consumer<String> out) {
        var differing = new ArrayList<String>();
        for (var table : tables) {
            var query = query(table);
            var ofSource = CompletableFuture.supplyAsync(() -> source.rows(query).getFirst());
            var found = target.rows(query).getFirst();
            var expected = join(ofSource);
            if (found.equals(expected)) {
                out.accept("%s: %s rows, equal".formatted(table.name(), found.getFirst()));
            } else {
                differing.add(table.name());
                out.accept(
                        "%s: DIFFERENT, with %s rows on the source and %s on the target"
                                .formatted(table.name(), expected.getFirst(), found.getFirst()));
            }
        }
        return differing;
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
