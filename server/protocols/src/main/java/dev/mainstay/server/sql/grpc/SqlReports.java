package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlReport;
import dev.mainstay.sql.error.SqlException;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Converts errors and notices to messages and to gRPC's statuses.
final class SqlReports {

    /// A description travels in a header, and clients limit their size.
    private static final int DESCRIPTION_MAX = 500;

    private SqlReports() {}

    static SqlReport of(String severity, SqlException error) {
        var fields = error.fields();
        return SqlReport.newBuilder()
                .setSeverity(severity)
                .setSqlstate(error.code())
                .setMessage(orEmpty(error.getMessage()))
                .setDetail(orEmpty(fields.detail()))
                .setHint(orEmpty(fields.hint()))
                .setPosition(fields.query() == null ? Math.max(0, fields.position()) : 0)
                .setContext(orEmpty(fields.where()))
                .setSchema(orEmpty(fields.schema()))
                .setTable(orEmpty(fields.table()))
                .setColumn(orEmpty(fields.column()))
                .setConstraint(orEmpty(fields.constraint()))
                .build();
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    static Status status(SqlException error) {
        var text = error.code() + ": " + error.getMessage();
        return status(error.code())
                .withDescription(text.substring(0, Math.min(text.length(), DESCRIPTION_MAX)));
    }

    private static Status status(String state) {
        return switch (state.substring(0, 2)) {
            case "08" -> state.equals("08P01") ? Status.INVALID_ARGUMENT : Status.UNKNOWN;
            case "22", "54" -> Status.INVALID_ARGUMENT;
            case "28" -> Status.UNAUTHENTICATED;
            case "40" -> Status.ABORTED;
            case "42" -> state.equals("42501") ? Status.PERMISSION_DENIED : Status.INVALID_ARGUMENT;
            case "53" -> Status.RESOURCE_EXHAUSTED;
            case "57" -> state.equals("57014") ? Status.CANCELLED : Status.UNAVAILABLE;
            case "58", "XX" -> Status.INTERNAL;
            default -> Status.FAILED_PRECONDITION;
        };
    }
}
