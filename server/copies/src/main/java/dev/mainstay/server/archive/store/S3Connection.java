package dev.mainstay.server.archive.store;

import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.ArchiveAccess.CredentialSource;
import dev.mainstay.server.config.ArchiveAccess.Role;
import dev.mainstay.server.config.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// Builds an S3 client from a node's settings and the AWS environment variables.
///
/// The region, the credentials and the defaults mode are always given, because the SDK would
/// otherwise ask the instance metadata address for them.
final class S3Connection {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    /// Also bounds a request whose peer has stopped reading, which no socket timeout notices.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

    private static final String KEY_ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final String EC2_METADATA = "http://169.254.169.254";

    private static final Pattern CREDENTIAL =
            Pattern.compile(
                    "\\h*(?:export\\h+)?(\\w+)\\h*=\\h*(['\"]?)(.*?)\\2(?:\\h+[#;].*|\\h*)");

    /// Is asked for each request, so that credentials can be rotated without a restart.
    private interface Credentials {
        AwsCredentials current() throws IOException;
    }

    /// Carries a failure of the credentials' source through the SDK.
    static final class NoCredentialsException extends UncheckedIOException {
        private static final long serialVersionUID = 1;

        NoCredentialsException(IOException cause) {
            super(cause);
        }
    }

    private S3Connection() {}

    static S3Client open(ArchiveAccess access, Map<String, String> environment) throws IOException {
        var region =
                Objects.requireNonNullElse(
                        first(
                                access.region(),
                                environment.get("AWS_REGION"),
                                environment.get("AWS_DEFAULT_REGION")),
                        "us-east-1");
        var endpoint =
                first(
                        access.endpoint(),
                        environment.get("AWS_ENDPOINT_URL_S3"),
                        environment.get("AWS_ENDPOINT_URL"));
        var credentials = credentials(access, environment, region, endpoint);
        var builder =
                S3Client.builder()
                        .defaultsMode(DefaultsMode.STANDARD)
                        .region(Region.of(region))
                        .credentialsProvider(() -> unchecked(credentials))
                        .forcePathStyle(
                                Objects.requireNonNullElse(access.isPathStyle(), endpoint != null))
                        // Many servers that speak S3 lack these checksums. S3Upload sends MD5.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                        .overrideConfiguration(
                                calls -> calls.apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
                        .httpClientBuilder(
                                UrlConnectionHttpClient.builder()
                                        .connectionTimeout(CONNECT_TIMEOUT)
                                        .socketTimeout(READ_TIMEOUT));
        if (endpoint != null) {
            builder.endpointOverride(endpoint("S3", endpoint));
        }
        return builder.build();
    }

    private static URI endpoint(String service, String text) throws IOException {
        if (!text.matches(ArchiveAccess.ENDPOINT)) {
            throw new IOException(
                    "the %s endpoint must be http://HOST:PORT or https://HOST:PORT, without credentials"
                            .formatted(service));
        }
        return URI.create(text);
    }

    private static @Nullable String first(@Nullable String... values) {
        for (var value : values) {
            if (value != null && !value.isEmpty()) {
                return value;
            }
        }
        return null;
    }

    private static AwsCredentials unchecked(Credentials credentials) {
        try {
            return credentials.current();
        } catch (IOException e) {
            throw new NoCredentialsException(e);
        }
    }

    /// Checks the settings of the chosen source, without contacting it.
    private static Credentials credentials(
            ArchiveAccess access,
            Map<String, String> environment,
            String region,
            @Nullable String s3)
            throws IOException {
        requireOneSource(access);
        var role = access.role();
        return switch (role.source()) {
            case KEYS -> {
                var _ = keys(access, environment);
                yield () -> keys(access, environment);
            }
            case WEB_IDENTITY -> renewed(webIdentity(role, environment, region, s3));
            case INSTANCE_ROLE -> {
                var service =
                        first(
                                role.endpoint(),
                                environment.get("AWS_EC2_METADATA_SERVICE_ENDPOINT"));
                yield renewed(
                        new RoleIssuer.InstanceMetadata(
                                endpoint(
                                        "instance metadata",
                                        Objects.requireNonNullElse(service, EC2_METADATA))));
            }
        };
    }

    /// Refuses a setting that the chosen source would ignore.
    private static void requireOneSource(ArchiveAccess access) throws IOException {
        var role = access.role();
        String problem = null;
        if (access.credentialsFile() != null && role.source() != CredentialSource.KEYS) {
            problem = "archive.s3.credentials_file needs archive.s3.credentials = keys";
        } else if ((role.arn() != null || role.tokenFile() != null)
                && role.source() != CredentialSource.WEB_IDENTITY) {
            problem = "a role's ARN or token needs archive.s3.credentials = web_identity";
        } else if (role.endpoint() != null && role.source() == CredentialSource.KEYS) {
            problem =
                    "archive.s3.credentials_endpoint needs archive.s3.credentials = web_identity or"
                            + " instance_role";
        }
        if (problem != null) {
            throw new IOException(problem);
        }
    }

    private static Credentials renewed(RoleIssuer issuer) {
        var cache = RoleCredentials.of(issuer);
        return () -> cache.at(Instant.now());
    }

    /// Other servers than Amazon's answer STS's requests at their S3 endpoint, and their tokens
    /// must not go to Amazon.
    private static RoleIssuer webIdentity(
            Role role, Map<String, String> environment, String region, @Nullable String s3)
            throws IOException {
        var arn = first(role.arn(), environment.get("AWS_ROLE_ARN"));
        var token =
                first(
                        Objects.toString(role.tokenFile(), ""),
                        environment.get("AWS_WEB_IDENTITY_TOKEN_FILE"));
        if (arn == null || token == null) {
            throw new IOException(
                    "web_identity needs archive.s3.role_arn and archive.s3.web_identity_token_file,"
                            + " or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE");
        }
        var amazon =
                "https://sts."
                        + region
                        + ".amazonaws.com"
                        + (region.startsWith("cn-") ? ".cn" : "");
        var sts = first(role.endpoint(), environment.get("AWS_ENDPOINT_URL_STS"), s3);
        return new RoleIssuer.WebIdentity(
                endpoint("STS", Objects.requireNonNullElse(sts, amazon)), arn, Path.of(token));
    }

    private static AwsCredentials keys(ArchiveAccess access, Map<String, String> environment)
            throws IOException {
        var file = access.credentialsFile();
        var values = file == null ? environment : readCredentials(file);
        var id = first(values.get(KEY_ID));
        var secret = first(values.get(SECRET));
        if (id == null || secret == null) {
            throw new IOException(
                    file == null
                            ? "there are no credentials for S3: set archive.s3.credentials_file, or %s and %s, or choose a role with archive.s3.credentials"
                                    .formatted(KEY_ID, SECRET)
                            : file + " must set aws_access_key_id and aws_secret_access_key");
        }
        var token = first(values.get(TOKEN));
        return token == null
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, token);
    }

    /// Returns the `name = value` lines of the profile `default`, or before any profile, with the
    /// names in upper case, and the values without quotes and comments.
    private static Map<String, String> readCredentials(Path file) throws IOException {
        var values = new HashMap<String, String>();
        boolean isDefault = true;
        for (var line : TextFile.read(file).lines().toList()) {
            var credential = CREDENTIAL.matcher(line);
            if (line.strip().startsWith("[")) {
                isDefault = line.matches("\\h*\\[\\h*(profile\\h+)?default\\h*].*");
            } else if (isDefault && credential.matches()) {
                values.put(credential.group(1).toUpperCase(Locale.ROOT), credential.group(3));
            }
        }
        return values;
    }
}
