package dev.mainstay.sql.session.notify;

/// One message of NOTIFY.
///
/// @param processId the process id of the sending session
public record Notification(int processId, String channel, String payload) {}
