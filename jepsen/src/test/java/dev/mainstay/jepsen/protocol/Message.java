package dev.mainstay.jepsen.protocol;

import java.util.List;

/// A message of PostgreSQL's protocol, in either direction.
///
/// @param body one character for each byte
record Message(char type, String body) {

    private static final int FIRST_USER_OID = 16384;

    static final Message SYNC = new Message('S', "");
    static final Message FLUSH = new Message('H', "");

    /// Not a message: here the client waits for all answers that are due.
    static final Message WAIT = new Message('.', "");

    static Message query(String sql) {
        return new Message('Q', sql + '\0');
    }

    static Message parse(String name, String sql) {
        return new Message('P', name + '\0' + sql + '\0' + int2(0));
    }

    /// @param values each with its length in front
    static Message bind(
            String portal, String statement, int format, List<String> values, int resultFormat) {
        var names = portal + '\0' + statement + '\0';
        var parameters = int2(1) + int2(format) + int2(values.size()) + String.join("", values);
        return new Message('B', names + parameters + int2(1) + int2(resultFormat));
    }

    static Message execute(String portal, int rows) {
        return new Message('E', portal + '\0' + int4(rows));
    }

    static String int2(int value) {
        return "" + (char) (value >> 8 & 0xFF) + (char) (value & 0xFF);
    }

    static String int4(int value) {
        return int2(value >> 16) + int2(value);
    }

    static String counted(String bytes) {
        return int4(bytes.length()) + bytes;
    }

    boolean isOneOf(String types) {
        return types.indexOf(type) >= 0;
    }

    /// Returns a server's message without what may differ: process ids, oids of users' objects, and
    /// all fields of an error but its severity, SQLSTATE and text.
    Message comparable() {
        return new Message(
                type,
                switch (type) {
                    case 'A' -> body.substring(Integer.BYTES);
                    case 'E', 'N' -> body.replaceAll("\0[^CM\0][^\0]*", "");
                    case 'T' -> columns();
                    case 't' -> body.length() == 6 ? typeOid(2) : body;
                    default -> body;
                });
    }

    private String columns() {
        var text = new StringBuilder(body.substring(0, 2));
        for (int at = 2; at < body.length(); ) {
            int table = body.indexOf('\0', at) + 1;
            text.append(body, at, table)
                    .append(body, table + 4, table + 6)
                    .append(typeOid(table + 6));
            at = table + 18;
            text.append(body, table + 10, at);
        }
        return text.toString();
    }

    private String typeOid(int at) {
        var oid = body.substring(at, at + Integer.BYTES);
        return oid.compareTo(int4(FIRST_USER_OID)) < 0 ? oid : "user";
    }

    /// Shows a zero byte as `~`, and other unprintable bytes as `%` and two hexadecimal digits.
    @Override
    public String toString() {
        var text = new StringBuilder().append(type).append('(');
        body.chars()
                .forEach(c ->
                        text.append(
                                c == 0
                                        ? "~"
                                        : c < ' ' || c > '}'
                                                ? "%%%02x".formatted(c)
                                                : Character.toString(c)));
        return equals(WAIT) ? "wait" : text.append(')').toString();
    }
}
