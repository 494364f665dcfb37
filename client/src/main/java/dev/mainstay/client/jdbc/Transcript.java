package dev.mainstay.client.jdbc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What another node needs to take a session's place: the session's state before the open
/// transaction, and that transaction's exchanges.
final class Transcript {

    private static final String PIN = "pin";

    /// Roughly what an exchange takes on the heap besides its request.
    private static final int OVERHEAD_BYTES = 100;

    /// The values that the node has reported. An empty value removes one.
    private final Map<String, byte[]> state = new HashMap<>();

    private Map<String, byte[]> changes = new HashMap<>();
    private final List<Exchange.Recorded> exchanges = new ArrayList<>();
    private long bytes;
    private boolean isWhole = true;

    Map<String, byte[]> state() {
        return state;
    }

    /// Notes a Value message.
    void note(Message value) {
        note(value, changes);
    }

    private static void note(Message value, Map<String, byte[]> into) {
        var fields = value.fields();
        into.put(Message.text(fields.get(0)), fields.get(1));
    }

    /// Returns what keeps the session from moving, or "".
    String pin() {
        var pin = changes.containsKey(PIN) ? changes.get(PIN) : state.get(PIN);
        return pin == null ? "" : Message.text(pin);
    }

    void add(Exchange exchange) {
        var recorded = isWhole ? exchange.recorded() : null;
        bytes += recorded == null ? 0 : recorded.request().length + OVERHEAD_BYTES;
        if (recorded == null || bytes > Exchange.KEPT_BYTES_MAX) {
            abandon();
        } else {
            exchanges.add(recorded);
        }
    }

    /// Gives up the replay of the open transaction.
    void abandon() {
        endTransaction();
        isWhole = false;
    }

    boolean isWhole() {
        return isWhole;
    }

    /// The node reports only what a rollback leaves, so the changes hold either way.
    void endTransaction() {
        changes.forEach((name, value) ->
                state.compute(name, (key, old) -> value.length == 0 ? null : value));
        changes.clear();
        exchanges.clear();
        bytes = 0;
        isWhole = true;
    }

    /// Runs the transaction in a new session, and returns whether all that the application has seen
    /// has come out the same. If so, the rest of the open exchange's answer follows in the session.
    /// If not, the session must be closed. It can commit only if the application has seen no
    /// result.
    boolean replay(NodeSession node, Exchange open, Exchange.Recorded last) throws IOException {
        var reported = new HashMap<String, byte[]>();
        node.restore(state);
        for (var exchange : exchanges) {
            node.setMode("COMPARED");
            if (!repeat(node, exchange, reported)) {
                return false;
            }
        }
        node.setMode(open.hasShownResults() ? "COMPARED" : open.isRepeated ? "REPEATED" : "FIRST");
        if (open.isCancelled || !repeat(node, last, reported)) {
            return false;
        }
        changes = reported;
        return true;
    }

    private static boolean repeat(
            NodeSession node, Exchange.Recorded exchange, Map<String, byte[]> reported)
            throws IOException {
        node.write(exchange.request(), 0, exchange.request().length);
        node.flush();
        var answer = new Exchange.Shown();
        while (answer.messages < exchange.messages() && answer.readies < exchange.readies()) {
            var message = node.read(0);
            if (message.isFailover('L')) {
                throw new IOException(node.address + " cannot serve the replay");
            } else if (message.isFailover('V')) {
                note(message, reported);
            } else if (message.isFatal()) {
                return false;
            } else {
                answer.add(message);
            }
        }
        return answer.messages == exchange.messages()
                && Arrays.equals(answer.hash(), exchange.hash());
    }
}
