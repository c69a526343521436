package io.spillway.appliance.admin;

import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.ApplicationContextBuilder;
import io.micronaut.runtime.server.EmbeddedServer;
import io.micronaut.web.router.Router;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.dashboard.Sessions;
import io.spillway.gateway.s3.tls.CertificateFiles;
import io.spillway.membership.AdminRequestHandler;
import io.swagger.v3.oas.annotations.OpenAPIDefinition;
import io.swagger.v3.oas.annotations.enums.SecuritySchemeType;
import io.swagger.v3.oas.annotations.info.Info;
import io.swagger.v3.oas.annotations.security.SecurityRequirement;
import io.swagger.v3.oas.annotations.security.SecurityScheme;
import org.jspecify.annotations.Nullable;

/** The administration API while it listens. */
@OpenAPIDefinition(info = @Info(title = "Spillway administration", version = "v1",
        description = "Every /v1 route takes the query parameter namespace, which selects a namespace other"
                + " than default."),
        security = @SecurityRequirement(name = "token"))
@SecurityScheme(name = "token", type = SecuritySchemeType.HTTP, scheme = "bearer")
public final class AdminServer implements AutoCloseable {
    private final ApplicationContext context;
    private final URI address;

    private AdminServer(ApplicationContext context, URI address) {
        this.context = context;
        this.address = address;
    }

    /**
     * The timeout and TLS settings of admin connections.
     *
     * @param timeout the time allowed to receive a whole request
     */
    public record ConnectionRules(Duration timeout, Optional<CertificateFiles> certificate,
            Optional<SslContext> tls) implements AutoCloseable {
        /** Loads the certificate, if there is one, and reloads it on change until closed. */
        public static ConnectionRules of(AdminConfiguration configuration, Duration timeout)
                throws CertificateException {
            Optional<CertificateFiles> certificate = configuration.tls().isPresent()
                    ? Optional.of(CertificateFiles.open(configuration.tls().get().certificate(),
                            configuration.tls().get().key()))
                    : Optional.empty();
            return new ConnectionRules(timeout, certificate, certificate.map(AdminServer::buildSslContext));
        }

        @Override
        public void close() {
            certificate.ifPresent(CertificateFiles::close);
        }
    }

    /** Prepares a context whose HTTP server is the admin port. */
    public static ApplicationContextBuilder newContextBuilder(AdminConfiguration configuration) {
        return ApplicationContext.builder().deduceEnvironment(false).environmentPropertySource(false).banner(false)
                .properties(micronautProperties(configuration.address()));
    }

    /**
     * Starts the context's HTTP server. Closing the server stops the context, which drops open connections.
     *
     * @throws RuntimeException if it cannot listen; the cause tells why
     */
    public static AdminServer start(ApplicationContext context, AdminConfiguration configuration) {
        return new AdminServer(context, configuration.uri(context.getBean(EmbeddedServer.class).start().getPort()));
    }

    /** Every route, for the test that looks at them all. */
    Router router() {
        return context.getBean(Router.class);
    }

    /** Returns the handler of requests forwarded by other nodes. */
    public AdminRequestHandler administration() {
        return context.getBean(LocalAdminApi.class);
    }

    /** Returns the server's URL with the bound port. */
    public URI address() {
        return address;
    }

    /** Returns a single-use dashboard login link for this token, valid for 15 minutes. */
    public URI loginLink(Secret token) {
        return address.resolve("/login?once=" + context.getBean(Sessions.class).linkFor(token.reveal()));
    }

    @Override
    public void close() {
        context.close();
    }

    private static SslContext buildSslContext(CertificateFiles certificate) {
        try {
            return SslContextBuilder.forServer(certificate.keyManager()).sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3", "TLSv1.2").build();
        } catch (SSLException e) {
            throw new IllegalStateException("this Java cannot speak TLS", e);
        }
    }

    /**
     * Few requests come here: one event loop, and bodies that are small or refused. The dashboard checks origins itself;
     * Micronaut would refuse the public one whenever a proxy sends a loopback address as the host.
     */
    static Map<String, Object> micronautProperties(HostPort listen) {
        return Map.of("micronaut.application.name", "spillway-admin", "micronaut.server.host", listen.host(),
                "micronaut.server.port", listen.port(), "micronaut.server.max-request-size", "1MB",
                "micronaut.serde.serialization.inclusion", "ALWAYS", "micronaut.server.netty.parent.threads", 1,
                "micronaut.netty.event-loops.default.num-threads", 1, "micronaut.server.cors.localhost-pass-through",
                true,
                "micronaut.netty.event-loops.default.prefer-native-transport", false);
    }

    public record NodeDescription(String version, NodeId node, URI s3, Optional<URI> swift, Path dataDirectory,
            Configuration configuration) {
        /** The S3 endpoint that clients are told of. */
        public URI publicS3() {
            return configuration.proxy().s3Url().orElse(s3);
        }

        /** The S3 endpoint for a client that reaches this node as {@code host}. */
        public URI s3At(@Nullable String host) {
            return configuration.proxy().s3Url().orElseGet(() -> ownS3At(host));
        }

        /** This node's own S3 port, with {@code host} in place of a wildcard address. */
        public URI ownS3At(@Nullable String host) {
            boolean all = Set.of("0.0.0.0", "[::]", "::").contains(String.valueOf(s3.getHost()));
            return all && host != null && host.matches("[A-Za-z0-9.-]{1,253}|\\[[0-9a-fA-F:.]{2,45}]")
                    ? URI.create(s3.getScheme() + "://" + host + ":" + s3.getPort())
                    : s3;
        }
    }
}
