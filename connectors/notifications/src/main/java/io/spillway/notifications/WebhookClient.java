package io.spillway.notifications;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.access.InternalAddresses;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.SystemDefaultCredentialsProvider;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;

/**
 * Sends messages to one webhook. The address is checked when a connection is made, and the connection goes to the very
 * address that was checked: a name that points elsewhere a moment later gains nothing. Redirects are not followed.
 * Through the JVM's proxy, which gets no name with a private address, the proxy resolves the name again.
 */
public final class WebhookClient implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** Limits the time from the first byte sent to the response status. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    /** Bytes of an answer's body that are kept as a reason. */
    private static final int MAX_REASON_BYTES = 200;

    private final Webhook webhook;
    private final Duration timeout;
    private final CloseableHttpClient http;

    /**
     * @param connections the maximum number of concurrent connections
     * @param timeout the limit for a whole request
     */
    public WebhookClient(Webhook webhook, int connections, Duration timeout) {
        this.webhook = webhook;
        this.timeout = timeout;
        ConnectionConfig connecting = ConnectionConfig.custom().setConnectTimeout(Timeout.of(CONNECT_TIMEOUT))
                .setSocketTimeout(Timeout.of(timeout)).build();
        this.http = HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setTlsSocketStrategy(DefaultClientTlsStrategy.createSystemDefault())
                        .setDnsResolver(new CheckingResolver(webhook.inside())).setDefaultConnectionConfig(connecting)
                        .setMaxConnPerRoute(connections).setMaxConnTotal(connections).build())
                .setDefaultRequestConfig(RequestConfig.custom().setResponseTimeout(Timeout.of(timeout)).build())
                .setRoutePlanner(new SystemDefaultRoutePlanner(ProxySelector.getDefault()))
                .setDefaultCredentialsProvider(new SystemDefaultCredentialsProvider())
                .disableRedirectHandling().disableAutomaticRetries().disableCookieManagement().disableAuthCaching()
                .setUserAgent("Spillway").build();
    }

    /**
     * Posts a message, and returns once the receiver has accepted it. Only the status counts, because a response body
     * may never end.
     *
     * @throws IOException if the message was not accepted
     */
    public void post(byte[] message) throws IOException {
        HttpPost request = new HttpPost(webhook.url());
        request.setEntity(new ByteArrayEntity(message, ContentType.APPLICATION_JSON));
        webhook.token().ifPresent(token -> request.setHeader("Authorization", "Bearer " + token.reveal()));
        send(request);
    }

    /** Enforces an overall deadline, because the client's timeouts apply per read and a receiver may trickle bytes. */
    private void send(HttpPost request) throws IOException {
        CompletableFuture<Boolean> deadline = new CompletableFuture<Boolean>().completeOnTimeout(true,
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        CompletableFuture<Void> _ = deadline.thenRun(request::cancel);
        try {
            ClassicHttpResponse answer = http.executeOpen(null, request, null);
            HttpEntity body = answer.getEntity();
            String reason = "";
            if (body == null || body.getContentLength() == 0) {
                // The connection goes back to the pool, and stays open.
                answer.close();
            } else {
                reason = isAccepted(answer) ? "" : readReason(body);
                request.cancel();
            }
            if (!isAccepted(answer)) {
                throw new IOException("it answered with status " + answer.getCode() + reason);
            }
        } catch (IOException | IllegalStateException e) {
            // A request cancelled before it connects throws IllegalStateException.
            if (deadline.isDone()) {
                throw new IOException("it did not answer within " + timeout.toSeconds() + " seconds", e);
            }
            throw e;
        } finally {
            deadline.cancel(false);
        }
    }

    private static boolean isAccepted(ClassicHttpResponse answer) {
        return answer.getCode() / 100 == 2;
    }

    /** Returns the start of a response body, which usually explains the error. */
    private static String readReason(HttpEntity body) {
        byte[] bytes = new byte[MAX_REASON_BYTES];
        try {
            int length = body.getContent().read(bytes);
            return length <= 0
                    ? ""
                    : ": " + PrintableWriter.line(new String(bytes, 0, length, StandardCharsets.UTF_8).strip());
        } catch (IOException _) {
            return "";
        }
    }

    @Override
    public void close() {
        http.close(CloseMode.IMMEDIATE);
    }

    /** Resolves host names, and refuses private addresses unless the operator has allowed them. */
    public record CheckingResolver(boolean inside) implements DnsResolver {
        @Override
        public InetAddress[] resolve(String host) throws UnknownHostException {
            InetAddress[] addresses = InetAddress.getAllByName(host);
            for (InetAddress address : addresses) {
                if (!inside && InternalAddresses.contains(address)) {
                    throw new PrivateAddressException(host + " is " + address.getHostAddress()
                            + ", an address inside the network; to allow it, add it with --allow-private");
                }
            }
            return addresses;
        }

        /**
         * Checks a host's current addresses. An unresolvable host passes, since each connection is checked again.
         *
         * @throws IllegalArgumentException if an address is private and not allowed
         */
        public void requirePermitted(String host) {
            try {
                InetAddress[] _ = resolve(host);
            } catch (PrivateAddressException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            } catch (UnknownHostException _) {
                // An unresolvable host cannot reach a private address.
            }
        }

        private static final class PrivateAddressException extends UnknownHostException {
            private static final long serialVersionUID = 1;

            PrivateAddressException(String message) {
                super(message);
            }
        }

        @Override
        public String resolveCanonicalHostname(String host) {
            return host;
        }
    }
}
