package dev.mainstay.server.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.mainstay.server.config.ConfigLoader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// The program that [RoleCredentialsTest] runs. One stand-in plays S3, STS and the metadata
/// service, and every scenario names the stand-in as its endpoint.
final class RoleScenarios {
    static final String PASSED = "all scenarios have passed";

    private static final String ARN = "arn:aws:iam::1:role/db";
    private static final String ROLES = "/meta/latest/meta-data/iam/security-credentials/";

    private final String base;
    private final Path token;
    private final Instant start = Instant.now();

    /// What the issuers were asked: the token of a web identity, or the path of a request.
    private final List<String> asked = new CopyOnWriteArrayList<>();

    /// The access key and the session token of each request to S3.
    private final List<String> signed = new CopyOnWriteArrayList<>();

    /// Volatile: written by the main thread.
    private volatile boolean isRefusing;

    private RoleScenarios(int port, Path token) {
        base = "http://127.0.0.1:" + port;
        this.token = token;
    }

    public static void main(String[] arguments) throws Exception {
        assertThat(NetworkInterface.networkInterfaces().map(NetworkInterface::getName))
                .containsExactly("lo");
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var token = Files.writeString(Path.of(arguments[0], "token"), "a+b\n");
        var scenarios = new RoleScenarios(server.getAddress().getPort(), token);
        server.createContext("/", scenarios::serve);
        server.start();
        try {
            scenarios.keys_neverFallBackToARole();
            scenarios.aRefusedRole_neverFallsBackToKeys();
            scenarios.eachRole_signsRequests_andIsAskedOnce();
            scenarios.credentials_areRenewed_andOutlastAnIssuerThatIsDown();
            System.out.println(PASSED);
        } finally {
            server.stop(0);
        }
    }

    private void serve(HttpExchange call) throws IOException {
        try (call) {
            var answer = answer(call).getBytes(UTF_8);
            call.sendResponseHeaders(isRefusing ? 403 : 200, answer.length);
            call.getResponseBody().write(answer);
        }
    }

    private String answer(HttpExchange call) throws IOException {
        var path = call.getRequestURI().getPath();
        var request = call.getRequestMethod() + " " + path;
        var headers = call.getRequestHeaders();
        var form =
                URLDecoder.decode(new String(call.getRequestBody().readAllBytes(), UTF_8), UTF_8);
        if (path.startsWith("/bucket")) {
            signed.add(
                    headers.getFirst("Authorization").replaceAll(".*Credential=([^/]*).*", "$1")
                            + " "
                            + headers.getFirst("X-Amz-Security-Token"));
            return "<ListBucketResult/>";
        }
        asked.add(form.isEmpty() ? request : form.replaceAll(".*WebIdentityToken=", ""));
        var expires = start.plus(Duration.ofHours(1));
        boolean hasSession = "session".equals(headers.getFirst("X-aws-ec2-metadata-token"));
        if (isRefusing) {
            return "<Error><Code>AccessDenied</Code><Message>" + form + "</Message></Error>";
        } else if (form.startsWith("Action=AssumeRoleWithWebIdentity&") && form.contains(ARN)) {
            return """
            <Credentials><SessionToken>web-token</SessionToken><AccessKeyId>web%d</AccessKeyId>
            <SecretAccessKey>s</SecretAccessKey><Expiration>%s</Expiration></Credentials>
            """
                    .formatted(asked.size(), expires);
        } else if (request.equals("PUT /meta/latest/api/token")
                && headers.containsKey("X-aws-ec2-metadata-token-ttl-seconds")) {
            return "session";
        } else if (hasSession && path.equals(ROLES + "db")) {
            return """
            {"AccessKeyId": "ec2", "SecretAccessKey": "s", "Token": "a\\/b", "Expiration": "%s"}
            """
                    .formatted(expires);
        }
        return hasSession && path.equals(ROLES) ? "db" : "?";
    }

    /// Lists the bucket, with an environment that offers both roles at the stand-in.
    ///
    /// @param settings names below `archive.s3.` and their values, by turns
    private void list(boolean hasKeys, String... settings) throws Exception {
        var environment = new HashMap<String, String>();
        environment.put("AWS_ENDPOINT_URL_S3", base);
        environment.put("AWS_ENDPOINT_URL_STS", base + "/sts");
        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", base + "/meta/");
        environment.put("AWS_ROLE_ARN", ARN);
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
        if (hasKeys) {
            environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "fixed", "AWS_SECRET_ACCESS_KEY", "s"));
        }
        var values = new HashMap<String, String>();
        for (int i = 0; i < settings.length; i += 2) {
            values.put("archive.s3." + settings[i], settings[i + 1]);
        }
        try (var store =
                S3Store.open("bucket", "", ConfigLoader.archiveAccess(values), environment)) {
            assertThat(store.folders()).isEmpty();
        }
    }

    private void keys_neverFallBackToARole() {
        assertThatThrownBy(() -> list(false)).hasMessageContaining("there are no credentials");
        assertThatThrownBy(() -> list(true, "role_arn", ARN))
                .hasMessageEndingWith("needs archive.s3.credentials = web_identity");
        assertThatThrownBy(
                        () -> list(true, "credentials", "instance_role", "credentials_file", "f"))
                .hasMessageEndingWith("needs archive.s3.credentials = keys");
        assertThat(asked).isEmpty();
    }

    private void aRefusedRole_neverFallsBackToKeys() {
        isRefusing = true;
        assertThatThrownBy(() -> list(true, "credentials", "web_identity"))
                .hasMessage(
                        "cannot get credentials from %s/sts: the server answers 403 AccessDenied",
                        base);
        assertThatThrownBy(() -> list(true, "credentials", "instance_role"))
                .hasMessageContaining("/latest/api/token: the server answers 403");
        isRefusing = false;
        assertThat(asked).containsExactly("a+b", "PUT /meta/latest/api/token");
        assertThat(signed).isEmpty();
    }

    private void eachRole_signsRequests_andIsAskedOnce() throws Exception {
        asked.clear();
        var own = Files.writeString(token.resolveSibling("own"), "own token").toString();
        for (int i = 0; i < 2; i++) {
            list(
                    true,
                    "credentials",
                    "web_identity",
                    "credentials_endpoint",
                    base + "/own",
                    "web_identity_token_file",
                    own);
            list(true, "credentials", "instance_role", "credentials_endpoint", base + "/meta");
        }
        assertThat(signed)
                .containsExactly("web1 web-token", "ec2 a/b", "web1 web-token", "ec2 a/b");
        assertThat(asked)
                .containsExactly(
                        "own token",
                        "PUT /meta/latest/api/token",
                        "GET " + ROLES,
                        "GET " + ROLES + "db");
    }

    private void credentials_areRenewed_andOutlastAnIssuerThatIsDown() throws IOException {
        asked.clear();
        var cache =
                RoleCredentials.of(
                        new RoleIssuer.WebIdentity(URI.create(base + "/renewed"), ARN, token));
        assertThat(keyAfter(cache, 0)).isEqualTo("web1");
        Files.writeString(token, "rotated");
        assertThat(keyAfter(cache, 10)).isEqualTo("web1");
        assertThat(keyAfter(cache, 20)).isEqualTo("web2");
        assertThat(asked).containsExactly("a+b", "rotated");

        isRefusing = true;
        assertThat(keyAfter(cache, 59)).isEqualTo("web2");
        assertThatThrownBy(() -> keyAfter(cache, 60)).hasMessageEndingWith("403 AccessDenied");
    }

    private String keyAfter(RoleCredentials cache, int minutes) throws IOException {
        return cache.at(start.plus(Duration.ofMinutes(minutes))).accessKeyId();
    }
}
