package dev.mainstay.server.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's settings for reaching an archive. They name the files that hold secrets, and hold none.
///
/// @param keyFile null if the archive is not encrypted
/// @param isTrial whether this cluster's timeline is restored only on request
/// @param endpoint null to take it from the environment, like `region` and `credentialsFile`
/// @param isPathStyle null for true if there is an endpoint
public record ArchiveAccess(
        @Nullable Path keyFile,
        boolean isTrial,
        @Nullable String endpoint,
        @Nullable String region,
        @Nullable Boolean isPathStyle,
        @Nullable Path credentialsFile,
        Role role) {

    /// Where the credentials for S3 come from. No source is a fallback for another.
    public enum CredentialSource {
        KEYS,
        WEB_IDENTITY,
        INSTANCE_ROLE
    }

    /// The settings for temporary credentials. Null stands for the environment's value.
    public record Role(
            CredentialSource source,
            @Nullable String endpoint,
            @Nullable String arn,
            @Nullable Path tokenFile) {
        public static final Role NONE = new Role(CredentialSource.KEYS, null, null, null);
    }

    public static final ArchiveAccess DEFAULT =
            new ArchiveAccess(null, false, null, null, null, null, Role.NONE);

    /// Matches a valid endpoint, which has no room for credentials.
    public static final String ENDPOINT =
            "https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(:[0-9]{1,5})?(/[\\w./-]*)?";

    /// Returns the definitions of these settings.
    static List<NodeSetting> settings() {
        var file = SettingType.path("a file; relative to the configuration file");
        var flag = SettingType.flag();
        return List.of(
                new NodeSetting(
                        "archive.key_file",
                        file,
                        null,
                        "no encryption",
                        "A secret of at least 32 characters that encrypts the archive. Set the same"
                                + " secret on all nodes, and keep a copy elsewhere."),
                new NodeSetting(
                        "archive.trial",
                        flag,
                        "false",
                        "false",
                        "Marks a timeline that this cluster begins as a trial, which a restore"
                                + " takes only with --timeline. A local cluster that begins with"
                                + " restored data sets it, unless you pass --replace."),
                new NodeSetting(
                        "archive.s3.endpoint",
                        new SettingType.Text(ENDPOINT, "http://HOST:PORT or https://HOST:PORT"),
                        null,
                        "AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL, else Amazon's",
                        "Address of the S3 server."),
                new NodeSetting(
                        "archive.s3.region",
                        new SettingType.Text("[a-z0-9-]+", "a region, such as eu-west-1"),
                        null,
                        "AWS_REGION or AWS_DEFAULT_REGION, else us-east-1",
                        "Region of the bucket."),
                new NodeSetting(
                        "archive.s3.path_style",
                        flag,
                        null,
                        "true if there is an endpoint",
                        "Names the bucket in the path of a request, and not in the host name."),
                new NodeSetting(
                        "archive.s3.credentials_file",
                        file,
                        null,
                        "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN",
                        "A file like ~/.aws/credentials, whose default profile is used. The file is"
                                + " read for each request."));
    }

    /// Returns the definitions of the settings in [Role].
    static List<NodeSetting> roleSettings() {
        return List.of(
                new NodeSetting(
                        "archive.s3.credentials",
                        new SettingType.Text(
                                "keys|web_identity|instance_role",
                                "keys, web_identity or instance_role"),
                        "keys",
                        "keys",
                        "Where the credentials come from: fixed keys, a token that STS exchanges,"
                                + " or EC2's instance metadata. No other source is tried."),
                new NodeSetting(
                        "archive.s3.credentials_endpoint",
                        new SettingType.Text(ENDPOINT, "http://HOST:PORT or https://HOST:PORT"),
                        null,
                        "for web_identity AWS_ENDPOINT_URL_STS, else the S3 endpoint, else"
                            + " Amazon's; for instance_role AWS_EC2_METADATA_SERVICE_ENDPOINT, else"
                            + " EC2's",
                        "Address of STS or of the instance metadata service."),
                new NodeSetting(
                        "archive.s3.role_arn",
                        new SettingType.Text("arn:\\S+", "a role's ARN"),
                        null,
                        "AWS_ROLE_ARN",
                        "The role that web_identity assumes."),
                new NodeSetting(
                        "archive.s3.web_identity_token_file",
                        SettingType.path("a file; relative to the configuration file"),
                        null,
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        "The token of web_identity. The file is read for each renewal."));
    }
}
