package io.spillway.tiering.policy;

import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.Timing;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.policy.Rule;

/** The policies in force, for the second site. Its buckets take no moves and no expiry while it is the secondary. */
public record PolicyTable(PolicyRegistry policies, PolicyRecords records, SiteDirectory directory,
        Clock clock) implements StateTable {
    @Override
    public StateKind kind() {
        return StateKind.POLICIES;
    }

    @Override
    public Map<String, String> read(NamespaceName namespace) {
        Map<String, String> all = new HashMap<>();
        records.list().stream().filter(policy -> namespace.contains(policy.policy()))
                .forEach(policy -> records.timing(policy.policy())
                        .ifPresent(timing -> all.put(policy.policy(), Cbor.encodeBase64(new Sent(policy.text(),
                                timing.paused().isPresent(), !timing.counted().equals(PolicyScheduler.UNSCHEDULED))))));
        return all;
    }

    @Override
    public void write(NamespaceName namespace, String id, Optional<String> value) throws Overridden {
        if (value.isEmpty()) {
            policies.remove(id);
            return;
        }
        Sent sent = Cbor.decodeBase64(value.get(), Sent.class);
        Optional<Timing> before = records.timing(id);
        policies.adopt(id, sent.text);
        records.setTiming(id, new Timing(
                before.flatMap(Timing::paused).or(() -> Optional.of(clock.instant())).filter(_ -> sent.paused),
                sent.scheduled
                        ? before.map(Timing::counted).filter(counted -> !counted.equals(PolicyScheduler.UNSCHEDULED))
                                .orElseGet(clock::instant)
                        : PolicyScheduler.UNSCHEDULED));
    }

    @Override
    public boolean protects(String id) {
        return policies.isPaused(id)
                || policies.newest(id).filter(version -> version.policy().protect().history().isPositive()).isPresent()
                || policies.newest(id).stream().flatMap(version -> version.policy().rules().stream())
                        .anyMatch(rule -> rule.then() instanceof Rule.Action.Hold || rule.retains());
    }

    @Override
    public List<String> drill(NamespaceName namespace) {
        return records.list().stream().filter(policy -> namespace.contains(policy.policy()))
                .flatMap(policy -> policies.problemsOfStored(policy).stream().limit(1).map(
                        problem -> "policy " + policy.policy() + " would not run at the secondary: "
                                + problem.message()))
                .toList();
    }

    /**
     * An unpaired secondary, or a copy that is no longer replicated, may be the only copy of what the policy would
     * expire.
     */
    @Override
    public void unpair(String id) {
        if (new SyncRecord(directory, NamespaceName.of(id)).isSecondary() || governsKeptCopy(id)) {
            records.timing(id)
                    .ifPresent(timing -> records.setTiming(id, new Timing(Optional.of(clock.instant()),
                            timing.counted())));
        }
    }

    private boolean governsKeptCopy(String id) {
        return policies
                .newest(id).filter(
                        version -> directory.accounts().stream()
                                .flatMap(account -> directory.containersOf(account).stream())
                                .filter(bucket -> version.policy().applies().covers(bucket.account().value(),
                                        bucket.name().value()))
                                .anyMatch(bucket -> isKeptCopy(bucket.ref())))
                .isPresent();
    }

    private boolean isKeptCopy(ContainerRef bucket) {
        try {
            return !directory.stream().isWriting(bucket);
        } catch (ObjectStoreException _) {
            return true;
        }
    }

    record Sent(String text, boolean paused, boolean scheduled) {}
}
