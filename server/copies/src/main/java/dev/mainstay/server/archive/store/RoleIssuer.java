package dev.mainstay.server.archive.store;

import com.google.gson.JsonParser;
import dev.mainstay.server.config.TextFile;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/// A service that hands out temporary credentials. An issuer contacts only its own endpoint, and
/// its errors quote nothing of an answer but the status and the error code.
sealed interface RoleIssuer {
    int TIMEOUT_MILLIS = 5_000;
    int ANSWER_BYTES_MAX = 64 << 10;

    record Issued(AwsSessionCredentials credentials, Instant expires) {}

    Issued issue() throws IOException;

    /// Exchanges a token, such as that of a Kubernetes service account, by STS's
    /// `AssumeRoleWithWebIdentity`.
    record WebIdentity(URI endpoint, String arn, Path tokenFile) implements RoleIssuer {
        @Override
        public Issued issue() throws IOException {
            var form =
                    "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=mainstay"
                            + "&RoleArn="
                            + URLEncoder.encode(arn, StandardCharsets.UTF_8)
                            + "&WebIdentityToken="
                            + URLEncoder.encode(
                                    TextFile.read(tokenFile).strip(), StandardCharsets.UTF_8);
            var request = (HttpURLConnection) endpoint.toURL().openConnection();
            request.setRequestMethod("POST");
            request.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
            var answer = send(request, form);
            return parse(endpoint, "SessionToken", name -> element(answer, name));
        }
    }

    /// Asks EC2's instance metadata service, in version 2 of its protocol.
    record InstanceMetadata(URI endpoint) implements RoleIssuer {
        private static final String ROLES = "/latest/meta-data/iam/security-credentials/";

        @Override
        public Issued issue() throws IOException {
            var session = open("/latest/api/token");
            session.setRequestMethod("PUT");
            session.setRequestProperty("X-aws-ec2-metadata-token-ttl-seconds", "60");
            var token = send(session, "").strip();
            var role = token.matches("\\p{Graph}+") ? get(ROLES, token).strip() : "";
            if (!role.matches("[\\w+=,.@-]+")) {
                throw new IOException(endpoint + " names no role of this instance");
            }
            var answer = get(ROLES + role, token);
            return parse(
                    endpoint,
                    "Token",
                    name ->
                            JsonParser.parseString(answer)
                                    .getAsJsonObject()
                                    .get(name)
                                    .getAsString());
        }

        private String get(String path, String token) throws IOException {
            var request = open(path);
            request.setRequestProperty("X-aws-ec2-metadata-token", token);
            return send(request, null);
        }

        /// A proxy would answer with the role of its own instance.
        private HttpURLConnection open(String path) throws IOException {
            var url = URI.create(endpoint.toString().replaceFirst("/+$", "") + path).toURL();
            return (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        }
    }

    private static String send(HttpURLConnection request, @Nullable String body)
            throws IOException {
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setInstanceFollowRedirects(false);
        try {
            if (body != null) {
                request.setDoOutput(true);
                request.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            int status = request.getResponseCode();
            var in = status < 400 ? request.getInputStream() : request.getErrorStream();
            var answer =
                    in == null
                            ? ""
                            : new String(in.readNBytes(ANSWER_BYTES_MAX), StandardCharsets.UTF_8);
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException(
                        ("the server answers " + status + " " + element(answer, "Code")).strip());
            }
            return answer;
        } catch (IOException e) {
            throw new IOException(
                    "cannot get credentials from %s: %s"
                            .formatted(request.getURL(), e.getMessage()),
                    e);
        } finally {
            request.disconnect();
        }
    }

    /// Returns the text of an XML element; empty if there is none.
    private static String element(String xml, String name) {
        var found = Pattern.compile("<" + name + ">([^<]*)<").matcher(xml);
        return found.find() ? found.group(1).strip() : "";
    }

    private static Issued parse(URI endpoint, String tokenField, UnaryOperator<String> field)
            throws IOException {
        try {
            return new Issued(
                    AwsSessionCredentials.create(
                            field.apply("AccessKeyId"),
                            field.apply("SecretAccessKey"),
                            field.apply(tokenField)),
                    Instant.parse(field.apply("Expiration")));
        } catch (RuntimeException _) {
            throw new IOException(endpoint + " answers without credentials");
        }
    }
}
