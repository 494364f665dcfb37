package dev.mainstay.sql.type;

/// A time of day with its offset, in seconds **west** of UTC, as PostgreSQL counts.
public record TimeTz(long micros, int secondsWest) {}
