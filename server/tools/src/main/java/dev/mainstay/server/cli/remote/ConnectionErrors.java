package dev.mainstay.server.cli.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Explains a failed gRPC call to the user. gRPC itself says only "io exception" for a closed port
/// or a wrong protocol.
public final class ConnectionErrors {

    private ConnectionErrors() {}

    public static String of(String endpoint, StatusRuntimeException e) {
        var status = e.getStatus();
        var message = status.getDescription();
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            var why = connection(endpoint, status.getCause());
            if (why != null) {
                return why;
            }
            if (message != null && message.matches("(?s)(io|http2) exception.*|Network closed.*")) {
                return endpoint
                        + " is no gRPC port: a node's is the second of its four, after that for"
                        + " SQL. Or it wants TLS: --cacert, --cert and --key";
            }
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return endpoint + " does not answer in time";
        }
        return message == null
                ? endpoint + " answers " + status.getCode()
                : endpoint + ": " + message;
    }

    private static @Nullable String connection(String endpoint, @Nullable Throwable cause) {
        for (var next = cause; next != null; next = next.getCause()) {
            switch (next) {
                case ConnectException refused -> {
                    return isRefusal(refused)
                            ? "nothing listens on " + endpoint
                            : endpoint + " cannot be reached: " + text(refused);
                }
                case UnknownHostException _ -> {
                    return "there is no host " + endpoint.substring(0, endpoint.lastIndexOf(':'));
                }
                case SSLException e -> {
                    return endpoint + ": " + handshake(text(e));
                }
                case SocketException broken -> {
                    return endpoint + " cannot be reached: " + text(broken);
                }
                default -> {}
            }
        }
        return null;
    }

    private static String handshake(String message) {
        if (message.contains("certificate_required") || message.contains("bad_certificate")) {
            return "it wants a certificate that it knows: --cert and --key";
        }
        return message.contains("certification path")
                ? "nobody vouches for its certificate: --cacert names who may"
                : "TLS: " + message;
    }

    private static boolean isRefusal(ConnectException e) {
        return text(e).contains("Connection refused");
    }

    private static String text(Exception e) {
        return String.valueOf(e.getMessage());
    }
}
