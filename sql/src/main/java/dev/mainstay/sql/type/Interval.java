package dev.mainstay.sql.type;

/// An interval. `equals` compares the fields, so only the type's codec finds `1 month` and `30
/// days` equal.
public record Interval(int months, int days, long micros) {}
