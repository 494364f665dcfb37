package dev.mainstay.sql.session;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a statement takes and gives, or a portal gives.
///
/// @param parameters their types' oids
/// @param columns null if it gives no rows
public record StatementDescription(
        List<Integer> parameters, @Nullable List<ResultColumn> columns, short[] formats) {}
