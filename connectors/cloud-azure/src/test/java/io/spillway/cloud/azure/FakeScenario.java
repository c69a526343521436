package io.spillway.cloud.azure;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ServerSocketFactory;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.policy.AddHeadersPolicy;
import com.azure.core.http.policy.HttpPipelinePolicy;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.contract.ContractTarget;
import io.spillway.cloud.api.contract.CountingJournal;
import io.spillway.cloud.api.contract.PatternSource;
import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.network.Route;
import io.spillway.cloud.azure.fake.FakeAzure;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import static org.assertj.core.api.Assertions.assertThat;

/** A store on a fake of its own, whose clock the test moves. Keys with "pack" in them hold object data. */
abstract class FakeScenario implements ContractTarget {
    static final String PREFIX = "site/";
    static final String PACK = "data/1.pack";
    static final byte[] BYTES = new PatternSource(100_000, 1).bytes(0, 100_000);
    /** More than any call repeats a request. */
    static final int EVERY_TIME = 1000;
    static final HttpPipelinePolicy ALL_PERMISSIONS = new AddHeadersPolicy(
            new HttpHeaders().set(HttpHeaderName.AUTHORIZATION, "Bearer token"));

    final AtomicReference<Instant> time = new AtomicReference<>(Instant.now().truncatedTo(ChronoUnit.SECONDS));
    FakeAzure azure;
    private CloudStore store;

    @BeforeEach
    void start() throws IOException {
        azure = new FakeAzure(this::timeOfRequest, ServerSocketFactory.getDefault());
        open(AzureTier.COOL);
    }

    @AfterEach
    void stop() throws IOException {
        store.close();
        azure.close();
    }

    Instant timeOfRequest() {
        return time.get();
    }

    Instant advance(Duration by) {
        return time.updateAndGet(now -> now.plus(by));
    }

    /** Replaces the store, as a restart does. */
    void open(AzureTier tier) {
        open(tier, new Network(Route.DIRECT, List.of()));
    }

    void open(AzureTier tier, Network network) {
        use(AzureCloudStore.open(new AzureTarget(azure.endpoint(), FakeAzure.CONTAINER, PREFIX), tier,
                FakeScenario::isPack, _ -> network, _ -> ALL_PERMISSIONS));
    }

    void use(CloudStore next) {
        if (store != null) {
            store.close();
        }
        store = next;
    }

    static boolean isPack(CloudKey key) {
        return key.value().contains("pack");
    }

    @Override
    public CloudStore store() {
        return store;
    }

    StoredObject putPack(CloudSource source, PutCondition condition) throws CloudException, IOException {
        return store.put(new CloudKey(PACK), source, condition, new CountingJournal());
    }

    Removal delete(ExactRef ref) throws CloudException {
        return store.delete(List.of(ref)).getFirst();
    }

    void assertDeleteDenied(ExactRef ref) throws CloudException {
        assertThat(delete(ref)).isInstanceOfSatisfying(Removal.Failed.class,
                failed -> assertThat(failed.reason()).isInstanceOf(CloudException.AccessDenied.class));
    }
}
