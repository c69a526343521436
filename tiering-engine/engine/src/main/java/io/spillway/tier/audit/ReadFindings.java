package io.spillway.tier.audit;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Doubt;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Note;
import io.spillway.cluster.api.transition.RemoteObjects.Proof;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the corruption that a read on any node has found as a failed verification of the pack, as an audit would. One
 * marker for each target and bucket tells the leader where to look, because only the leader writes an audit's state.
 */
record ReadFindings(AuditPorts ports) {
    private static final RowCodec<String> MARKER_CODEC = RowLayout.CORRUPT_READ.ofText();
    private static final Logger LOG = LoggerFactory.getLogger(ReadFindings.class);

    void store(ContainerRef bucket, VersionId version, RemoteCopy copy) {
        List<String> audited = TargetRecords.members(copy.target()).stream()
                .filter(name -> ports.targets().find(name).isPresent()).toList();
        if (audited.isEmpty()) {
            // This site does not audit the targets of another site, so it could never withdraw a stored finding.
            ports.alarms().raise(AlarmKind.OBJECT.of("data in target " + copy.target()), "a read found pack "
                    + copy.key()
                    + " corrupt. This site only reads the target, so run spillway target audit at the site that owns"
                    + " it. This alarm lasts until the node restarts");
            return;
        }
        try {
            Optional<Held> found = ports.objects().findByVersion(bucket, version)
                    .filter(held -> held.object().key().equals(copy.key()));
            if (found.isPresent()) {
                store(bucket, found.get(), audited);
            }
        } catch (ObjectStoreException | RuntimeException e) {
            // The reader must get the corruption as its error, and not this failure.
            LOG.warn("Pack {} in target {} is corrupt, and the finding could not be stored; the next read or audit"
                    + " tries again: {}", copy.key(), copy.target(), e.toString());
        }
    }

    void store(ContainerRef bucket, Held pack, List<String> audited) throws ObjectStoreException {
        Proof last = pack.proof();
        boolean isNew = last.doubt().filter(doubt -> doubt.cause() == Cause.ALTERED).isEmpty();
        if (isNew) {
            var doubt = new Doubt(Cause.ALTERED, ports.time().instant());
            ports.objects().saveVerifications(bucket, List.of(
                    new Note(pack.id(), pack.object().key(),
                            new Proof(last.grade(), last.at(), Optional.of(doubt)))));
        }
        for (String target : audited) {
            if (isNew || !markersOf(target).contains(bucket.toString())) {
                markersOf(target).put(bucket.toString(), ports.time().instant().toString());
            }
        }
    }

    /** Returns the markers of all targets. The result changes with each new finding. */
    Map<String, String> markers() {
        return MARKER_CODEC.in(ports.stateStore()).all();
    }

    List<ContainerRef> markedBuckets(String target) {
        return markersOf(target).ids().stream().map(ContainerRef::new).toList();
    }

    void removeMarker(String target, ContainerRef bucket) throws ObjectStoreException {
        markersOf(target).delete(bucket.toString());
    }

    private TypedTable<String> markersOf(String target) {
        return MARKER_CODEC.under(target + "/").in(ports.stateStore());
    }
}
