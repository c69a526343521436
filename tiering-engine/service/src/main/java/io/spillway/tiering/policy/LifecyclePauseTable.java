package io.spillway.tiering.policy;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.PolicyRecords.LifecyclePause;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.directory.ContainerEntries;

/**
 * Lifecycle pauses for the second site. An ID is {@code *}, {@code ACCOUNT} or {@code BUCKET/REFERENCE}. Outside the
 * default namespace, a pause of the whole appliance travels as one for each account, since the peer's other namespaces
 * are not this site's.
 */
public record LifecyclePauseTable(PolicyRecords records, ContainerEntries directory) implements StateTable {
    @Override
    public StateKind kind() {
        return StateKind.LIFECYCLE_PAUSES;
    }

    @Override
    public Map<String, String> read(NamespaceName namespace) {
        Map<String, String> pauses = new HashMap<>();
        records.lifecyclePauses().forEach(pause -> ids(namespace, pause).filter(namespace::contains)
                .forEach(id -> pauses.put(id, pause.since().toString())));
        return pauses;
    }

    @Override
    public void write(NamespaceName namespace, String id, Optional<String> value) throws Overridden {
        Optional<ContainerRef> bucket = Stream.of(id.split("/")).skip(1).findFirst().map(ContainerRef::new);
        if (bucket.isPresent() && directory.findContainer(bucket.get())
                .filter(entry -> namespace.contains(entry.account())).isEmpty()) {
            throw new Overridden("");
        }
        var pause = new LifecyclePause(
                Optional.of(id).filter(_ -> bucket.isEmpty() && !id.equals("*")).map(AccountName::new), bucket,
                value.map(Instant::parse).orElse(Instant.EPOCH));
        if (value.isPresent()) {
            records.pause(pause);
        } else {
            records.resume(pause);
        }
    }

    private Stream<String> ids(NamespaceName namespace, LifecyclePause pause) {
        if (pause.container().isPresent()) {
            return directory.findContainer(pause.container().get())
                    .map(bucket -> bucket.name() + "/" + bucket.ref().value()).stream();
        }
        if (pause.account().isPresent()) {
            return Stream.of(pause.account().get().value());
        }
        return namespace.isDefault() ? Stream.of("*") : directory.accounts().stream().map(AccountName::value);
    }

    @Override
    public Map<String, String> readComparableValues(NamespaceName namespace) {
        return read(namespace).keySet().stream().collect(Collectors.toMap(id -> id, _ -> ""));
    }

    @Override
    public boolean protects(String id) {
        return true;
    }
}
