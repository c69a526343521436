package io.spillway.cloud.azure;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

import com.azure.core.credential.AccessToken;
import com.azure.core.credential.TokenCredential;
import com.azure.core.credential.TokenRequestContext;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpPipeline;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpPipelineCallContext;
import com.azure.core.http.HttpResponse;
import com.azure.core.http.policy.BearerTokenAuthenticationPolicy;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.core.http.policy.HttpPipelineSyncPolicy;
import com.azure.identity.ClientSecretCredentialBuilder;
import com.azure.identity.ManagedIdentityCredentialBuilder;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.network.Network;
import reactor.core.publisher.Mono;

/**
 * Tokens of Microsoft Entra ID, which the SDK caches and renews. Tells a refusal, which pauses the target, from an
 * outage.
 */
final class EntraTokens implements TokenCredential {
    /** The token scope is the same in all of Azure's clouds. */
    private static final String SCOPE = "https://storage.azure.com/.default";
    /** A guess: login services throttle by the second. */
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
    /** Each target fetches one token at a time. */
    private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();

    private final AzureLogin login;
    private final String remedy;
    private final StatusRecorder statusRecorder;
    private final TokenCredential source;

    private EntraTokens(AzureLogin login, String remedy, StatusRecorder statusRecorder, TokenCredential source) {
        this.login = login;
        this.remedy = remedy;
        this.statusRecorder = statusRecorder;
        this.source = source;
    }

    static HttpPipelinePolicy policy(AzureLogin.ServicePrincipal principal, HttpClient http) {
        var statusRecorder = new StatusRecorder();
        // Instance discovery would ask the public cloud about the authority that the operator has named.
        TokenCredential source = new ClientSecretCredentialBuilder().authorityHost(principal.authority().toString())
                .disableInstanceDiscovery().tenantId(principal.tenant()).clientId(principal.client())
                .clientSecret(principal.secret()).executorService(THREADS).pipeline(statusRecorder.buildPipeline(http))
                .build();
        return new BearerTokenAuthenticationPolicy(new EntraTokens(principal,
                "check its tenant, that its secret has not expired, and that the node reaches " + principal.authority(),
                statusRecorder, source), SCOPE);
    }

    static HttpPipelinePolicy policy(AzureLogin.ManagedIdentity identity, HttpClient http) {
        var statusRecorder = new StatusRecorder();
        var source = new ManagedIdentityCredentialBuilder().executorService(THREADS)
                .pipeline(statusRecorder.buildPipeline(http));
        identity.client().ifPresent(source::clientId);
        return new BearerTokenAuthenticationPolicy(new EntraTokens(identity,
                "check that every node runs in Azure and has this identity", statusRecorder, source.build()), SCOPE);
    }

    @Override
    public Mono<AccessToken> getToken(TokenRequestContext request) {
        return Mono.defer(() -> source.getToken(request))
                .onErrorMap(failure -> new IllegalStateException(translate(failure)));
    }

    /**
     * Fetches a token. A failure omits Reactor's note of a blocking call, which would be mistaken for an earlier
     * attempt.
     */
    @Override
    public AccessToken getTokenSync(TokenRequestContext request) {
        try {
            return source.getTokenSync(request);
        } catch (RuntimeException failure) {
            throw new IllegalStateException(translate(failure));
        }
    }

    /** Drops the SDK's exception, which may quote a whole response. */
    private CloudException translate(Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
        String what = "no token for " + login;
        if (Network.isUntrusted(failure)) {
            return new CloudException.Refused(what, Network.untrustedRemedy());
        }
        int status = statusRecorder.status;
        String reason = status == 200
                ? "the response was not valid"
                : String.valueOf(causes.getLast().getMessage()).lines().findFirst().orElse("");
        if (login instanceof AzureLogin.ServicePrincipal principal) {
            reason = reason.replace(principal.secret(), "(secret)");
        }
        String message = what + ": " + reason + "; " + remedy;
        return List.of(400, 401, 403).contains(status) && causes.stream().noneMatch(IOException.class::isInstance)
                ? new CloudException.AccessDenied(message)
                : new CloudException.Unavailable(message, RETRY_AFTER);
    }

    /** Notes the status of the last token request, which the SDK's exceptions lose; 0 if there was no response. */
    private static final class StatusRecorder extends HttpPipelineSyncPolicy {
        private volatile int status;

        /** Builds a pipeline without a retry policy, since the token library has its own. */
        HttpPipeline buildPipeline(HttpClient http) {
            return new HttpPipelineBuilder().httpClient(http).policies(this).build();
        }

        @Override
        protected void beforeSendingRequest(HttpPipelineCallContext context) {
            status = 0;
        }

        @Override
        protected HttpResponse afterReceivedResponse(HttpPipelineCallContext context, HttpResponse response) {
            status = response.getStatusCode();
            return response;
        }
    }
}
