package io.spillway.system.cloud;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

import com.backblaze.b2.client.structures.B2FileRetention;
import com.backblaze.b2.client.structures.B2UpdateFileRetentionRequest;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.probe.ProbeReport;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;
import io.spillway.cloud.b2.B2Settings;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.b2.WithB2Simulator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Behaviour of B2 that its documentation states and that its Java SDK does not cover. */
@ExtendWith(WithB2Simulator.class)
final class B2DocumentedBehaviourIT {
    private static StoredObject put(CloudStore store, String key) throws Exception {
        return store.put(new CloudKey(key), new BytesSource(new byte[100]), PutCondition.ALWAYS,
                new InMemoryUploadJournal());
    }

    @Test
    void aKeyOfTheB2ToolWorksForEachOfItsBucketsAndNoOther(B2Simulator server) throws Exception {
        try (B2Buckets buckets = B2Buckets.on(server)) {
            List<String> allowed = List.of(buckets.make(), buckets.make());
            B2Credentials key = buckets.key(allowed, B2Buckets.PREFIX, B2Buckets.NEEDED);
            for (String bucket : allowed) {
                try (CloudStore store = buckets.store(bucket, key, B2Settings.DEFAULT)) {
                    ProbeReport report = new TargetProbe(store).run(TargetProbe.Depth.BASIC, _ -> {});
                    assertThat(report.usable()).as("%s", report).isTrue();
                }
            }
            try (CloudStore store = buckets.store(buckets.make(), key, B2Settings.DEFAULT)) {
                assertThatThrownBy(store::inspect).isInstanceOf(CloudException.Refused.class)
                        .hasMessageContaining("limited to").hasMessageContaining(allowed.getLast());
            }
        }
    }

    @Test
    void aSiteThatOnlyReadsPassesItsProbeThoughItsRangeIsTheWholeMarker(B2Simulator server) throws Exception {
        try (B2Buckets buckets = B2Buckets.on(server); CloudStore store = buckets.store(buckets.make())) {
            TargetOwnership.of(store).claim(UUID.randomUUID());

            ProbeReport report = new TargetProbe(store).runReadOnly(_ -> {});

            assertThat(report.usable()).as("%s", report).isTrue();
        }
    }

    @Test
    void aBucketIsFoundInAnySpellingOfItsName(B2Simulator server) throws Exception {
        try (B2Buckets buckets = B2Buckets.on(server)) {
            String bucket = buckets.make();
            B2Credentials key = buckets.key(bucket, B2Buckets.PREFIX, B2Buckets.NEEDED);
            try (CloudStore store = buckets.store(bucket.toUpperCase(Locale.ROOT), key, B2Settings.DEFAULT)) {
                assertThat(store.inspect()).isEmpty();
                StoredObject stored = put(store, "key");
                assertThat(store.stat(CloudRef.newest(stored.key())).provesSameAs(stored)).isTrue();
            }
        }
    }

    @Test
    void aLockedFileIsNotTakenForAWrongKeyAndStopsNoOtherRemoval(B2Simulator server) throws Exception {
        try (B2Buckets buckets = B2Buckets.on(server); CloudStore store = buckets.store(buckets.makeLockable())) {
            String name = "locked-" + UUID.randomUUID();
            StoredObject locked = put(store, name);
            buckets.client().updateFileRetention(B2UpdateFileRetentionRequest.builder(B2Buckets.PREFIX + name,
                    locked.etag(), new B2FileRetention("compliance", Instant.now().plusSeconds(3600).toEpochMilli()))
                    .build());
            List<ExactRef> refs = new ArrayList<>(List.of(locked.ref()));
            for (int i = 0; i < 20; i++) {
                refs.add(put(store, "free-" + i).ref());
            }

            List<Removal> removals = store.delete(refs);

            assertThat(removals.getFirst()).isInstanceOfSatisfying(Removal.Failed.class,
                    failed -> assertThat(failed.reason()).isInstanceOf(CloudException.AccessDenied.class)
                            .hasMessageContaining("is locked").hasMessageNotContaining("key is wrong"));
            assertThat(removals.subList(1, removals.size())).allMatch(Removal.Gone.class::isInstance);
            assertThat(server.statistics(name).calls("b2_delete_file_version").all()).isEqualTo(1);
        }
    }
}
