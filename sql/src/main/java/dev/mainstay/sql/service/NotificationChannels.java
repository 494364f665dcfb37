package dev.mainstay.sql.service;

import java.util.List;

/// LISTEN and NOTIFY.
public interface NotificationChannels {

    /// Told to all listeners when the transaction commits.
    void send(String channel, String payload);

    /// What this session listens to.
    List<String> listening();
}
