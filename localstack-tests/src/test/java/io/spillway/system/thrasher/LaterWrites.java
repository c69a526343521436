package io.spillway.system.thrasher;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A bucket that a restore stops at its recovery point, and the writes that it sets aside. */
final class LaterWrites {
    private final ModelBucket bucket;
    /** The values that the target held at the loss, by key. Each has to be in the bucket or set aside. */
    private final Map<String, String> tiered = new HashMap<>();

    /**
     * Call it before the restored bucket is read.
     *
     * @param backup the time of the backup that the bucket comes from
     */
    LaterWrites(ModelBucket bucket, Instant backup) {
        this.bucket = bucket;
        // A version after the recovery point keeps its local copy, so a policy run needs no backup that lists its move.
        if (backup.isAfter(bucket.lastTiered)) {
            bucket.keys().stream().filter(key -> bucket.objects.get(key).tiered)
                    .forEach(key -> tiered.put(key, bucket.objects.get(key).value()));
        }
    }

    /** Checks the order of what has just been read from the restored site, then takes or discards the later writes. */
    void checkAndResolve(Deployment on, Instant loss) throws Exception {
        Thrasher.require(bucket.order.judge(bucket.objects.values(), loss).stream().toList());
        if (!on.hidesFaults()) {
            assertThat(Model.reportedLost(on.primary, bucket)).as("lost objects that %s still lists", bucket).isEmpty();
        }
        if (on.primary.formatLevel() < 27) {
            return;
        }
        List<String> setAside = list(on);
        tiered.entrySet().removeIf(entry -> bucket.objects.get(entry.getKey()).value().equals(entry.getValue()));
        assertThat(setAside).as("the later writes of %s", bucket).containsAll(tiered.keySet());
        if (setAside.isEmpty()) {
            return;
        }
        Unavailable.await("the alarm for the later writes of " + bucket,
                () -> on.primary.attempt(bucket.tenant.namespace, "status").out(),
                status -> status.contains("later writes of bucket") && status.contains(bucket.name));
        if (on.random.nextBoolean()) {
            take(on, setAside);
        }
        // A take leaves the deletes, and a discard leaves the locked versions.
        on.note("discard the later writes of " + bucket + ": " + attempt(on, "discard"));
        if (!bucket.has("object-lock")) {
            assertThat(list(on)).as("the later writes of %s after a discard", bucket).isEmpty();
        }
        Thrasher.require(on.model.violations(on.primary, bucket, _ -> on.hidesFaults()));
    }

    private void take(Deployment on, List<String> keys) throws Exception {
        on.note("take the later writes of " + bucket + ": " + attempt(on, "take"));
        bucket.objects.forEach((path, fact) -> {
            if (tiered.containsKey(path)) {
                fact.acknowledge(tiered.get(path));
            } else if (keys.contains(path.split("\\?", 2)[0])) {
                fact.mayRollBackTo(bucket.protectedUntil);
            }
        });
    }

    private String attempt(Deployment on, String verb) throws Exception {
        return Unavailable.await(verb + " in " + bucket,
                () -> on.primary.attempt(bucket.tenant.namespace, "bucket later-writes " + verb + " --yes",
                        bucket.name),
                command -> command.code() == 0 || command.code() == 4).out().strip();
    }

    private List<String> list(Deployment on) throws Exception {
        return on.primary.json(bucket.tenant.namespace, "bucket later-writes list", bucket.name)
                .findValuesAsText("key");
    }
}
