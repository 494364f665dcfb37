package dev.mainstay.statemachine.mvcc;

/// Encodes the keys of the column family `stage`: a transaction number and a part number. The value
/// is the `Stage` command.
public final class StageRows {

    private StageRows() {}

    public static byte[] part(long txn, int part) {
        var row = new byte[12];
        BigEndian.int64(row, 0, txn);
        for (int i = 0; i < 4; i++) {
            row[8 + i] = (byte) (part >>> (24 - 8 * i));
        }
        return row;
    }

    public static byte[] first(long txn) {
        return part(txn, 0);
    }

    /// The exclusive end of a transaction's parts.
    public static byte[] end(long txn) {
        return part(txn + 1, 0);
    }
}
