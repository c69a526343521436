package io.spillway.tier.timeline;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.line.pace.Ticker;
import io.spillway.tier.timeline.TimelineFolder.Head;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The timelines of all targets on one node. A copy that has diverged in one target is fenced in the namespace's others
 * too, because a restore takes each bucket's newest backup from any of them.
 */
public final class Timelines {
    /** Follows the cluster's ID in the keys of a target. */
    public static final String FOLDER = "/timeline/";
    static final RowCodec<Instant> DIVERGENCE_CODEC = RowLayout.DIVERGENCE.ofTime();
    /** Bounds the cache of written heads. A listing of a timeline returns only its newest hundred or so. */
    private static final int MAX_REMEMBERED_HEADS = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(Timelines.class);

    private final Host host;
    private final Supplier<List<TargetRecord>> writableTargets;
    private final Function<String, Optional<Timeline>> opener;
    private final Peers.Service<TimelineCalls> leader;
    /** One timeline per target and ownership epoch seen since startup. */
    private final Map<Key, Timeline> timelines = new ConcurrentHashMap<>();
    private final Set<NamespaceName> checkedNamespaces = ConcurrentHashMap.newKeySet();
    /** The heads that this process wrote last, each with the row of its timeline. */
    private final SequencedMap<Head, String> written = new LinkedHashMap<>();

    private record Key(String target, String fingerprint, long epoch) {}

    /** @param isRootLeader whether this node leads the root group */
    public record Host(ClusterId cluster, StateStore stateStore, ReadBarrier barrier, BooleanSupplier isRootLeader,
            Peers peers, Machine machine, InstantSource clock, Ticker ticker) {}

    public interface ReadBarrier {
        /** Waits until this node has applied all that its cluster has committed. */
        void await() throws ObjectStoreException;
    }

    /** A hint that tells a clone from its original when both remember the same head. */
    public interface Machine {
        /** Returns whether the data directory was last used in another place. */
        boolean isCopy();

        /** Records the present place as the original. */
        void accept();
    }

    interface TimelineCalls {
        boolean advance(String target, long epoch) throws IOException;
    }

    /**
     * @param writableTargets lists the targets that this appliance does not just read
     * @param opener opens a target by its name, and returns its timeline
     */
    public Timelines(Host host, Supplier<List<TargetRecord>> writableTargets,
            Function<String, Optional<Timeline>> opener) {
        this.host = host;
        this.writableTargets = writableTargets;
        this.opener = opener;
        this.leader = host.peers().register(TimelineCalls.class, (target, epoch) -> host.peers().runForPeer(() -> {
            writableTargets.get().stream()
                    .filter(record -> record.name().equals(target) && record.ownerEpoch() == epoch)
                    .findFirst().flatMap(_ -> opener.apply(target))
                    .orElseThrow(() -> new IOException("the target was removed or taken over meanwhile")).advance();
            return true;
        }));
    }

    /** Returns the timeline of a target whose store has just been opened. */
    public Timeline open(TargetRecord target, CloudStore store) {
        Timeline timeline = timelines.computeIfAbsent(new Key(target.name(), target.fingerprint(), target.ownerEpoch()),
                _ -> new Timeline(this, host, target, store));
        timeline.useStore(store);
        return timeline;
    }

    synchronized void noteWritten(Head head, String row) {
        written.put(head, row);
        if (written.size() > MAX_REMEMBERED_HEADS) {
            written.pollFirstEntry();
        }
    }

    /**
     * Returns whether the directory remembers a head, or this process wrote it for another timeline than that of the
     * row. Two timelines meet if an upgraded data directory has two targets at one place.
     */
    boolean isOwn(Head head, String row) {
        synchronized (this) {
            if (!written.getOrDefault(head, row).equals(row)) {
                return true;
            }
        }
        return host.stateStore().list(StateKind.TIMELINES.prefix()).containsValue(head.name());
    }

    /** Returns false if this node has to advance the timeline itself. */
    boolean advanceAtLeader(String target, long epoch) throws IOException {
        return leader.atRoot(node -> node.advance(target, epoch)).isPresent();
    }

    /** Keeps a clone from claiming an idle target before it has noticed that it is behind in a busy one. */
    void checkAllIfCopied(NamespaceName namespace) {
        if (host.machine().isCopy() && !checkedNamespaces.contains(namespace)) {
            checkAll(namespace);
            checkedNamespaces.add(namespace);
        }
    }

    /** Lists the timelines of a namespace's targets now, so that {@link #diverged} is complete. */
    public void checkAll(NamespaceName namespace) {
        for (Timeline timeline : writableTargets.get().stream().map(TargetRecord::name).filter(namespace::contains)
                .flatMap(name -> opener.apply(name).stream()).toList()) {
            try {
                timeline.check();
            } catch (CloudException e) {
                LOG.debug("The target's next health check reports this: {}", e.getMessage());
            }
        }
    }

    /** Returns the targets in which this appliance has found another copy's writes. Makes no request. */
    public List<String> diverged() {
        List<String> rows = DIVERGENCE_CODEC.in(host.stateStore()).ids();
        return writableTargets.get().stream().filter(target -> rows.contains(stateKey(target)))
                .map(TargetRecord::name).toList();
    }

    /** Finds a diverged target that this appliance has used before. One that it has just added fences no other. */
    Optional<String> outdatedIn(NamespaceName namespace) {
        return diverged().stream().filter(namespace::contains)
                .filter(name -> opener.apply(name).flatMap(Timeline::lastOwnHead).isPresent()).findFirst();
    }

    /** Returns whether a divergence keeps this appliance from writing to the target. */
    public boolean isFenced(String target) {
        return TargetRecords.members(target).stream()
                .anyMatch(member -> diverged().contains(member) || outdatedIn(NamespaceName.of(member)).isPresent());
    }

    /** Returns whether anything suggests that another copy of this appliance uses a namespace's targets. */
    public boolean hasRival(NamespaceName namespace) {
        return host.machine().isCopy() || writableTargets.get().stream().map(TargetRecord::name)
                .filter(namespace::contains)
                .anyMatch(name -> isFenced(name) || opener.apply(name).filter(Timeline::isDisputed).isPresent());
    }

    /** Ends the probation of a copied data directory, since an operator has decided what it is. */
    public void acceptMachine() {
        host.machine().accept();
    }

    static String stateKey(TargetRecord target) {
        return target.fingerprint() + "/" + target.ownerEpoch();
    }

    /** Returns an alarm for each diverged or disputed target. Makes no request. */
    public List<Alarm> alarms() {
        List<Alarm> alarms = new ArrayList<>();
        for (TargetRecord target : writableTargets.get()) {
            String name = NamespaceName.local(target.name());
            Optional<Instant> diverged = DIVERGENCE_CODEC.in(host.stateStore()).find(stateKey(target));
            Timeline timeline = timelines.get(new Key(target.name(), target.fingerprint(), target.ownerEpoch()));
            if (diverged.isPresent()) {
                alarms.add(new Alarm(AlarmKind.TARGET_TIMELINE.of(target.name()), """
                        By %s, another copy of this appliance had written to the target or taken it over. \
                        Clients are served, but nothing is tiered, backed up or deleted. \
                        To catch up, copy out what clients have written here since, stop every copy, and run spillway \
                        backup restore with the options of target %s, --master-key, --branch current and a new --data \
                        folder. To take over with this copy's state: spillway target take-over \
                        %s. To become a separate appliance: spillway target detach"""
                        .formatted(diverged.get().truncatedTo(ChronoUnit.SECONDS), name, name),
                        host.clock().instant(), 1));
            } else if (timeline != null && timeline.isDisputed()) {
                alarms.add(new Alarm(AlarmKind.SECOND_WRITER.of(target.name()), """
                        Another copy of this appliance has run, and was fenced. It may be the original, so nothing is \
                        deleted from the target. On the copy that is production, run: spillway target take-over %s"""
                        .formatted(name), host.clock().instant(), 1));
            }
        }
        return alarms;
    }
}
