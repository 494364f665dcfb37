package dev.mainstay.server.node.sql;

import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.client.proto.SqlValue;
import dev.mainstay.sql.script.ScratchServer;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;

/// One call of `Sql.Session`, as a client in another language would make it.
public final class GrpcSqlSession implements ScratchServer.Client {

    private final BlockingClientCall<SqlRequest, SqlResponse> call;

    public GrpcSqlSession(Channel channel) {
        call = SqlGrpc.newBlockingV2Stub(channel).withMaxInboundMessageSize(1 << 30).session();
    }

    public static SqlRequest.Builder request(String... texts) {
        var request = SqlRequest.newBuilder();
        for (var text : texts) {
            request.addStatementsBuilder().setText(text);
        }
        return request;
    }

    @Override
    public String ask(String sql) {
        return ask(request(sql));
    }

    public String ask(SqlRequest.Builder request) {
        try {
            var _ = call.write(request.setTextResults(true).build());
        } catch (StatusException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return read();
    }

    /// Reads up to the end of a request or of the session.
    String read() {
        var answer = new StringBuilder();
        for (var response = next();
                response != null;
                response = response.hasDone() ? null : next()) {
            for (var row : response.getRowsList()) {
                var texts = row.getValuesList().stream().map(SqlValue::getText).toList();
                answer.append(String.join("|", texts)).append('\n');
            }
            if (!response.getCommandTag().isEmpty()) {
                answer.append(response.getCommandTag()).append('\n');
            }
            if (response.hasError()) {
                var error = response.getError();
                answer.append("! %s %s\n".formatted(error.getSqlstate(), error.getMessage()));
            }
        }
        return answer.toString();
    }

    private SqlResponse next() {
        try {
            return call.read();
        } catch (StatusException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        call.cancel("closed", null);
    }
}
