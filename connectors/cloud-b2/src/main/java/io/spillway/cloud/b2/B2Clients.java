package io.spillway.cloud.b2;

import java.net.URI;
import java.util.function.Supplier;

import com.backblaze.b2.client.B2ClientConfig;
import com.backblaze.b2.client.B2StorageClient;
import com.backblaze.b2.client.webApiClients.B2WebApiClient;
import com.backblaze.b2.client.webApiHttpClient.B2StorageHttpClientBuilder;
import com.backblaze.b2.client.webApiHttpClient.B2WebApiHttpClientImpl;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;

/** Builds the SDK's client with limits on time, retries and connections. */
final class B2Clients {
    static final String USER_AGENT = "spillway";

    private B2Clients() {}

    static B2StorageClient open(B2Target target, B2Settings.Limits limits, Network network,
            Supplier<B2Credentials> credentials) {
        BoundedHttp.Scheme scheme = target.endpoint().map(URI::getScheme).filter("http"::equals).isPresent()
                ? BoundedHttp.Scheme.HTTP_TOO
                : BoundedHttp.Scheme.HTTPS;
        B2WebApiClient http = B2WebApiHttpClientImpl.builder()
                .setHttpClientFactory(new BoundedHttp(limits, scheme, network)).build();
        B2ClientConfig.Builder configuration = B2ClientConfig.builder(new B2Authorizer(http, target, credentials),
                USER_AGENT);
        target.endpoint().ifPresent(url -> configuration.setMasterUrl(url.toString()));
        return B2StorageHttpClientBuilder.builder(configuration.build()).setWebApiClient(http)
                .setRetryPolicySupplier(() -> new BoundedRetry(limits)).build();
    }
}
