package io.spillway.cluster.store;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.ObjectEvent;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the events of RestoreObject. Targets restore whole packs, so the versions that clients asked for are
 * remembered here, and only if a notification rule wants their completion.
 */
public final class RestoreEvents {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreEvents.class);
    private static final RowCodec<Request> ROWS = RowLayout.RESTORE_EVENT.ofFields(
            (_, row) -> new Request(row.time("requested"), new ObjectKey(row.text("key"))),
            request -> List.of(request.time, request.key.value()));
    /** Each pass loads and checks every pending restore. */
    private static final int MAX_WAITING = 50_000;
    /** The slowest restore takes two days. One that is unknown for so long was lost with its target. */
    private static final Duration TIMEOUT = Duration.ofDays(7);

    private final LocalNode node;
    private final TypedTable<Request> requests;
    /** The number of pending restores at the last pass, plus those that this node has added since. */
    private final AtomicInteger waiting = new AtomicInteger();

    private record Request(Instant time, ObjectKey key) {}

    public RestoreEvents(LocalNode node, StateStore stateStore) {
        this.node = node;
        this.requests = ROWS.in(stateStore);
    }

    /**
     * Call it before the target is asked, since a restore costs money. Concurrent requests may pass the limit by their
     * number.
     */
    void requireCapacity(ContainerEntry bucket, ObjectVersion version) throws ObjectStoreException {
        if (waiting.get() >= MAX_WAITING && hasMatchingRule(bucket, version, ObjectEvent.RESTORED)
                && !requests.contains(row(bucket, version))) {
            throw new ObjectStoreException.Unavailable(
                    MAX_WAITING + " restores wait for their completion event; repeat the request when some are done",
                    Duration.ofMinutes(30));
        }
    }

    /** Records a restore request, after the target has accepted it. */
    void recordRequest(RequestContext context, ContainerEntry bucket, ObjectVersion version)
            throws ObjectStoreException {
        if (hasMatchingRule(bucket, version, ObjectEvent.RESTORING)) {
            Outcome.Applied _ = node.propose(context,
                    new TieringCommand.NoteRestore(bucket.ref(), version.key(), version.version(), false))
                    .applied();
        }
        if (hasMatchingRule(bucket, version, ObjectEvent.RESTORED)) {
            String row = row(bucket, version);
            boolean isNew = !requests.contains(row);
            requests.put(row, new Request(node.clock().instant(), version.key()));
            if (isNew) {
                waiting.incrementAndGet();
            }
        }
    }

    private static String row(ContainerEntry bucket, ObjectVersion version) {
        return bucket.name() + "/" + bucket.ref().value() + "/" + version.version().value();
    }

    private boolean hasMatchingRule(ContainerEntry bucket, ObjectVersion version, ObjectEvent event)
            throws ObjectStoreException {
        return node.directory().notificationRules(bucket.ref()).stream()
                .anyMatch(rule -> rule.matches(event, version.key()));
    }

    /** Raises the event of each restore that is complete, at least once. Run it on the leader. */
    public synchronized void announceCompleted() {
        Map<String, Request> rows = requests.all();
        waiting.set(rows.size());
        rows.forEach((name, request) -> {
            String key = request.key.value();
            String[] words = name.split("/", -1);
            try {
                if (finishIfDone(new ContainerRef(words[1]), request.key, new VersionId(words[2]), request.time)) {
                    requests.delete(name);
                }
            } catch (ObjectStoreException e) {
                LOG.debug("The restore of {}/{} is checked again in the next pass: {}", words[0], key, e.getMessage());
            }
        });
    }

    /** Refreshes the pending count, so that followers enforce the limit too. */
    public void refreshPendingCount() {
        waiting.set(requests.ids().size());
    }

    /** A version that was deleted meanwhile has no event, and a recall raises its own. */
    private boolean finishIfDone(ContainerRef bucket, ObjectKey key, VersionId version, Instant requested)
            throws ObjectStoreException {
        if (node.directory().findContainer(bucket).isEmpty()) {
            return true;
        }
        List<Metachunk> first = node.directory().metachunks(bucket, version, 0, 1);
        if (first.isEmpty() || !(first.getFirst().location() instanceof Location.Remote(var copy))) {
            return true;
        }
        Optional<Restoration> state = node.remote().restoration(copy);
        if (state.filter(Restoration.Done.class::isInstance).isEmpty()) {
            return state.isEmpty() && requested.plus(TIMEOUT).isBefore(node.clock().instant());
        }
        Outcome.Applied _ = node.directory().propose(new TieringCommand.NoteRestore(bucket, key, version, true))
                .applied();
        return true;
    }
}
