package io.spillway.appliance.wiring;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.identity.IdentityAdministration;
import io.spillway.policy.access.AccessPolicy;
import jakarta.inject.Singleton;

/** Raises alarms for stored policies that fail closed, and for a withdrawn root key. */
@Singleton
final class AccessAlarms {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Reading a policy opens its bucket's database, so a pass over all buckets is spread out and rare. */
    private static final int BUCKETS_PER_CHECK = 200;
    private static final Duration PASS_INTERVAL = Duration.ofHours(1);

    private final DirectoryEngine directory;
    private final IdentityAdministration identities;
    private final SealedAccessKeys keys;
    private final AccessKey rootKey;
    private final AlarmBook alarms;
    private final Clock clock;
    /** The buckets that every check reads, because their policy has faults or could not be read. */
    private final Map<ContainerRef, List<String>> watched = new HashMap<>();
    private Optional<ContainerRef> cursor = Optional.empty();
    private Instant nextPass = Instant.MIN;
    private Set<AlarmSubject> raised = Set.of();

    AccessAlarms(ClusterNode cluster, IdentityAdministration identities, SealedAccessKeys keys,
            NodeFactory.RootAccess root, AlarmBook alarms, Clock clock) {
        this.directory = cluster.directory();
        this.identities = identities;
        this.keys = keys;
        this.rootKey = root.key().current();
        this.alarms = alarms;
        this.clock = clock;
    }

    synchronized void check() throws IamException {
        Map<AlarmSubject, String> found = new HashMap<>();
        if (keys.find(rootKey.id()).filter(rootKey::equals).isEmpty()) {
            found.put(AlarmKind.ROOT_KEY.of(rootKey.id()), "A node has this key as its root key, but the key was"
                    + " withdrawn, or has another secret in the cluster. Restart the node with a valid or a new key in"
                    + " SPILLWAY_ROOT_ACCESS_KEY and SPILLWAY_ROOT_SECRET_KEY; or unset them, and first remove the file"
                    + " credentials from its data directory.");
        }
        if (directory.isLeader()) {
            identities.policyFaults().forEach((arn, faults) -> found.put(AlarmKind.ACCESS_POLICY.of(arn),
                    describe(faults, "aws iam", arn.replaceFirst("^arn:aws:iam::(.+?):[a-z]+/.*", "$1"))));
            checkBuckets();
            watched.forEach((bucket, faults) -> directory.findContainer(bucket).filter(_ -> !faults.isEmpty())
                    .ifPresent(entry -> found.put(AlarmKind.ACCESS_POLICY.of("bucket " + entry.name()),
                            describe(faults, "aws s3api put-bucket-policy", entry.account().value()))));
        }
        raised.stream().filter(subject -> !found.containsKey(subject)).forEach(alarms::clear);
        found.forEach(alarms::raise);
        raised = found.keySet();
    }

    private static String describe(List<String> faults, String command, String account) {
        return ("The %s. Until it is corrected, such an Allow grants nothing, and such a Deny denies all that it may"
                + " have meant. Replace the policy with %s. No policy can deny that to a key from: spillway key create"
                + " --account %s").formatted(faults.getFirst(), command, account);
    }

    private void checkBuckets() {
        Set<ContainerRef> due = new HashSet<>(watched.keySet());
        if (!clock.instant().isBefore(nextPass)) {
            List<ContainerRef> page = directory.containers(cursor, BUCKETS_PER_CHECK);
            due.addAll(page);
            cursor = page.size() < BUCKETS_PER_CHECK ? Optional.empty() : Optional.of(page.getLast());
            if (cursor.isEmpty()) {
                nextPass = clock.instant().plus(PASS_INTERVAL);
            }
        }
        due.forEach(this::checkBucket);
    }

    private void checkBucket(ContainerRef bucket) {
        try {
            List<String> faults = directory.findContainer(bucket).isEmpty()
                    ? List.of()
                    : BucketAccess.of(directory.documents().documents(bucket)).policy().map(AccessPolicy::faults)
                            .orElse(List.of());
            if (faults.isEmpty()) {
                watched.remove(bucket);
            } else {
                watched.put(bucket, faults);
            }
        } catch (ObjectStoreException _) {
            // An unavailable bucket has an alarm of its own.
            watched.putIfAbsent(bucket, List.of());
        }
    }
}
