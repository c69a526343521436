package io.spillway.cloud.azure;

import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.Function;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpPipelineCallContext;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.core.http.policy.HttpPipelineSyncPolicy;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.StorageSharedKeyCredentialPolicy;
import io.spillway.cloud.api.CloudException;

/** Authenticates requests. If it cannot, nothing is sent, and the failure has a {@link CloudException} as its cause. */
final class AzureAuthentication {
    private static final HttpHeaderName COPY_SOURCE = HttpHeaderName.fromString("x-ms-copy-source");

    private AzureAuthentication() {}

    /** The function's argument is the client that fetches tokens. */
    static Function<HttpClient, HttpPipelinePolicy> of(AzureLogin login, InstantSource clock) {
        return http -> switch (login) {
            case AzureLogin.AccountKey(String account, String key) ->
                new StorageSharedKeyCredentialPolicy(new StorageSharedKeyCredential(account, key));
            case AzureLogin.Sas sas -> beforeEachRequest(request -> sign(request, sas, clock));
            case AzureLogin.ServicePrincipal principal -> EntraTokens.policy(principal, http);
            case AzureLogin.ManagedIdentity identity -> EntraTokens.policy(identity, http);
            case AzureLogin.Missing(String reason) -> beforeEachRequest(_ -> deny(reason));
        };
    }

    private static void sign(HttpRequest request, AzureLogin.Sas sas, InstantSource clock) {
        sas.expiryError(clock.instant()).ifPresent(AzureAuthentication::deny);
        request.setUrl(signed(request.getUrl().toString(), sas));
        String source = request.getHeaders().getValue(COPY_SOURCE);
        if (source != null) {
            // A SAS in the request's URL does not authorise the source of a copy.
            request.setHeader(COPY_SOURCE, signed(source, sas));
        }
    }

    private static String signed(String url, AzureLogin.Sas sas) {
        return url.endsWith(sas.token()) ? url : url + (url.contains("?") ? "&" : "?") + sas.token();
    }

    private static void deny(String reason) {
        throw new IllegalStateException(new CloudException.AccessDenied(reason));
    }

    private static HttpPipelinePolicy beforeEachRequest(Consumer<HttpRequest> step) {
        return new HttpPipelineSyncPolicy() {
            @Override
            protected void beforeSendingRequest(HttpPipelineCallContext context) {
                step.accept(context.getHttpRequest());
            }
        };
    }
}
