package dev.mainstay.server.cli.remote;

import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Tls;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options by which a command connects and authenticates to nodes, the same as etcdctl's.
public final class ConnectionOptions {

    private static final long LOGIN_SECONDS_MAX = 15;
    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> OPERATOR =
            Metadata.Key.of(OperatorKey.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    /// No TLS and no credentials, which suffices for a local node.
    static final ConnectionOptions PLAIN = new ConnectionOptions();

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description =
                    "Use TLS, and verify the nodes with the certificate authority"
                            + " in this PEM file.")
    private @Nullable Path authority;

    @Option(names = "--cert", paramLabel = "FILE", description = "The client certificate.")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "The private key of the client certificate.")
    private @Nullable Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME[:PASSWORD]",
            description = "Log in as this user. Prompts for a missing password.")
    private @Nullable String user;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Connect to the node with this node.conf, as an administrator."
                            + " You must be able to read its data directory.")
    private @Nullable Path config;

    private @Nullable Path directory;

    /// Returns the nodes to ask. With `--config` that is one node, whose own credentials are used.
    public List<String> endpoints(List<String> given) throws CommandFailure, BadConfig {
        if (config == null) {
            return given;
        }
        var node = ConfigLoader.load(config);
        var _ = OperatorLogin.key(node);
        if (node.security().certificate() == null && CertificateAuthority.isIn(node.directory())) {
            var own = CertificateAuthority.open(node.directory()).files();
            node = node.with(own.certificate(), own.key(), own.clientCa(), own.memberCa());
        }
        directory = node.directory();
        useCertificateOf(node.security());
        return List.of(MemberAddresses.join(node.advertise().host(), node.advertise().grpcPort()));
    }

    /// Returns options that authenticate by the operator key in a data directory, which only that
    /// node accepts.
    public static ConnectionOptions inside(Path directory) {
        var access = new ConnectionOptions();
        access.directory = directory;
        return access;
    }

    /// Like [#inside], with the node's certificate if it has one.
    public static ConnectionOptions asMember(NodeConfig node) {
        var access = inside(node.directory());
        if (node.security().certificate() != null) {
            access.useCertificateOf(node.security());
        }
        return access;
    }

    /// Returns an interceptor that adds the credentials to each call.
    ClientInterceptor identity(Channel channel, String endpoint) throws CommandFailure {
        var headers = new Metadata();
        if (directory != null) {
            OperatorKey.read(directory).ifPresent(key -> headers.put(OPERATOR, key));
        }
        if (user != null) {
            token(channel, endpoint, user).ifPresent(token -> headers.put(TOKEN, token));
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /// Logs in and returns the token; empty if authentication is not enabled, which etcdctl ignores
    /// too.
    private static Optional<String> token(Channel channel, String endpoint, String user)
            throws CommandFailure {
        int colon = user.indexOf(':');
        var name = colon < 0 ? user : user.substring(0, colon);
        var password = colon < 0 ? asked(name) : user.substring(colon + 1);
        try {
            return Optional.of(
                    AuthGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(LOGIN_SECONDS_MAX, TimeUnit.SECONDS)
                            .authenticate(
                                    AuthenticateRequest.newBuilder()
                                            .setName(name)
                                            .setPassword(password)
                                            .build())
                            .getToken());
        } catch (StatusRuntimeException e) {
            if (String.valueOf(e.getMessage()).endsWith("authentication is not enabled")) {
                return Optional.empty();
            }
            throw new CommandFailure(ConnectionErrors.of(endpoint, e));
        }
    }

    private static String asked(String name) throws CommandFailure {
        var console = Terminal.console();
        var password = console != null ? console.readPassword("Password for %s: ", name) : null;
        if (password == null) {
            throw new CommandFailure("--user needs NAME:PASSWORD where nobody can be asked");
        }
        return new String(password);
    }

    /// Returns the options with which a node connects to other nodes.
    public static ConnectionOptions of(NodeConfig.Security security, @Nullable String user) {
        var access = new ConnectionOptions();
        access.user = user;
        access.useCertificateOf(security);
        return access;
    }

    private void useCertificateOf(NodeConfig.Security security) {
        if (security.areMembersEncrypted()) {
            authority = security.memberAuthority();
            certificate = security.certificate();
            key = security.key();
        }
    }

    /// @param isTls whether the address begins with `https`
    ChannelCredentials credentials(boolean isTls) throws CommandFailure {
        if ((certificate == null) != (key == null)) {
            throw new CommandFailure("--cert and --key belong together");
        }
        try {
            if (certificate != null && key != null) {
                return Tls.open(new Tls.Pems(certificate, key, authority)).channelCredentials();
            }
            if (authority != null) {
                return TlsChannelCredentials.newBuilder()
                        .trustManager(Tls.trustIn(authority))
                        .build();
            }
        } catch (IOException e) {
            throw new CommandFailure("TLS: " + e.getMessage());
        }
        return isTls ? TlsChannelCredentials.create() : InsecureChannelCredentials.create();
    }
}
