package dev.mainstay.sql.setting;

import dev.mainstay.sql.type.Zone;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The settings that choose what is logged and how, parsed once. Immutable. Durations are in
/// milliseconds, and a negative duration or size turns its lines off.
public final class LogSettings {

    /// The values of `log_statement`. Each includes the statements of the values before it.
    public enum Statements {
        NONE,
        DDL,
        MOD,
        ALL
    }

    public final LogLevel minMessages;
    public final LogLevel minErrorStatement;
    public final String verbosity;
    public final String linePrefix;
    public final Zone timeZone;
    public final Statements statements;
    public final boolean logsDurations;
    public final long minDuration;
    public final long minDurationSample;
    public final double statementSampleRate;
    public final double transactionSampleRate;

    /// The bytes that are shown of a parameter's value; -1 for all, and 0 for no parameters.
    public final long parameterLength;

    public final long parameterLengthOnError;
    public final boolean logsConnections;
    public final boolean logsDisconnections;
    public final boolean logsLockWaits;
    public final boolean logsReplicationCommands;
    public final long tempFileKilobytes;
    public final long explainMinDuration;
    public final double explainSampleRate;
    public final LogLevel explainLevel;

    /// Whether a statement that succeeds may get a line.
    public final boolean watchesStatements;

    /// @param values returns a setting's value in its base unit
    LogSettings(UnaryOperator<String> values) {
        minMessages = LogLevel.of(values.apply("log_min_messages"));
        minErrorStatement = LogLevel.of(values.apply("log_min_error_statement"));
        verbosity = values.apply("log_error_verbosity");
        linePrefix = values.apply("log_line_prefix");
        timeZone = zone(values.apply("log_timezone"));
        statements = Statements.valueOf(values.apply("log_statement").toUpperCase(Locale.ROOT));
        logsDurations = values.apply("log_duration").equals("on");
        minDuration = Long.parseLong(values.apply("log_min_duration_statement"));
        minDurationSample = Long.parseLong(values.apply("log_min_duration_sample"));
        statementSampleRate = Double.parseDouble(values.apply("log_statement_sample_rate"));
        transactionSampleRate = Double.parseDouble(values.apply("log_transaction_sample_rate"));
        parameterLength = Long.parseLong(values.apply("log_parameter_max_length"));
        parameterLengthOnError = Long.parseLong(values.apply("log_parameter_max_length_on_error"));
        logsConnections = values.apply("log_connections").equals("on");
        logsDisconnections = values.apply("log_disconnections").equals("on");
        logsLockWaits = values.apply("log_lock_waits").equals("on");
        logsReplicationCommands = values.apply("log_replication_commands").equals("on");
        tempFileKilobytes = Long.parseLong(values.apply("log_temp_files"));
        explainMinDuration = Long.parseLong(values.apply("auto_explain.log_min_duration"));
        explainSampleRate = Double.parseDouble(values.apply("auto_explain.sample_rate"));
        explainLevel = LogLevel.of(values.apply("auto_explain.log_level"));
        watchesStatements =
                statements != Statements.NONE
                        || logsDurations
                        || minDuration >= 0
                        || minDurationSample >= 0
                        || transactionSampleRate > 0;
    }

    /// Returns the settings of work without a session.
    ///
    /// @param systemValues the values set by ALTER SYSTEM
    public static LogSettings ofSystem(Map<String, String> systemValues) {
        return new LogSettings(name -> SettingRules.value(name, systemValues));
    }

    /// ALTER SYSTEM stores a zone's name as it was written.
    private static Zone zone(String name) {
        var canonical = TimeZones.canonical(name);
        return canonical == null ? Zone.UTC : TimeZones.zone(canonical);
    }
}
