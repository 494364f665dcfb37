package dev.mainstay.sql.service;

import java.util.List;

/// LISTEN and NOTIFY.
public interface NotificationChannels {

    /// Queues a notification, which listeners receive when the transaction commits.
    void send(String channel, String payload);

    /// Returns the channels that this session listens to.
    List<String> listening();
}
