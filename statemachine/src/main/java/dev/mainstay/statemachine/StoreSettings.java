package dev.mainstay.statemachine;

/// Tuning that may differ between members without making their states differ.
///
/// @param garbagePieceRows about how many rows one call of [Store#collectGarbage] deletes
public record StoreSettings(int garbagePieceRows) {

    public static final StoreSettings DEFAULT = new StoreSettings(250);
}
