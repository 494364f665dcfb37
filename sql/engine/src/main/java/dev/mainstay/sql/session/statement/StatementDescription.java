package dev.mainstay.sql.session.statement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to Describe, for a statement or a portal.
///
/// @param parameters the oids of the parameter types
/// @param columns null if no rows are returned
public record StatementDescription(
        List<Integer> parameters, @Nullable List<ResultColumn> columns, short[] formats) {}
