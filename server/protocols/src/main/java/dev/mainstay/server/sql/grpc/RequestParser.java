package dev.mainstay.server.sql.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.server.peer.Rpcs;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Encoding;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Parses requests on a session's thread, because a large batch would hold up the event loop.
final class RequestParser {

    /// An empty parameter takes twenty times as much heap as it takes bytes in the request.
    private static final int PARTS_MAX = 200_000;

    private static final Parser<SqlRequest> PARSER =
            DiscardUnknownFieldsParser.wrap(SqlRequest.parser());

    private RequestParser() {}

    /// Returns the same method with requests that stay bytes.
    static MethodDescriptor<byte[], SqlResponse> unparsed(
            MethodDescriptor<SqlRequest, SqlResponse> method) {
        return method.toBuilder(Rpcs.BYTES, method.getResponseMarshaller()).build();
    }

    static SqlRequest read(byte[] bytes) {
        try {
            if (bytes.length > PARTS_MAX && countParts(bytes) > PARTS_MAX) {
                throw SqlErrors.limitExceeded(
                        "a request can have at most " + PARTS_MAX + " statements and parameters");
            }
            return PARSER.parseFrom(bytes);
        } catch (IOException e) {
            throw SqlErrors.protocolViolation("invalid request: " + e.getMessage());
        }
    }

    /// Counts the fields of the login and of the statements.
    private static int countParts(byte[] bytes) throws IOException {
        var in = CodedInputStream.newInstance(bytes);
        int count = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) > SqlRequest.STATEMENTS_FIELD_NUMBER
                    || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                var _ = in.skipField(tag);
                continue;
            }
            int outer = in.pushLimit(in.readRawVarint32());
            do {
                count++;
            } while (!in.isAtEnd() && in.skipField(in.readTag()) && !in.isAtEnd());
            in.popLimit(outer);
        }
        return count;
    }

    /// Returns a client's text, or throws if it has a zero character, as the SQL port does.
    static String checked(String text) {
        return text.indexOf(0) < 0
                ? text
                : Encoding.UTF8.decode(text.getBytes(StandardCharsets.UTF_8));
    }
}
