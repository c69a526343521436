package io.spillway.transfer.free;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.TransferException.Unreachable;

/** Judges whether the objects of one bucket would survive the loss of this site. An instance serves one pass. */
public interface OffsiteCopies {
    /**
     * Keeps each file whose object is no longer current, is not tiered, is known to be damaged, expires by the horizon,
     * or is in a target that needs a receipt and has none. It sets the target of the others, and calls no target.
     */
    void checkRecords(List<CheckedFile> files, Instant horizon) throws ObjectStoreException;

    /**
     * Returns why a restore of the bucket from a target is unproven. It may run a recovery test, and wait for its end.
     *
     * @param planned when the job was planned
     */
    Optional<String> proveRecovery(String target, Instant planned, Throttle throttle)
            throws ObjectStoreException, InterruptedException;

    /**
     * Returns the files for whose objects the verifier has made its proof, and keeps the others.
     */
    List<ProvenFile> checkTargets(List<CheckedFile> files) throws Unreachable, ObjectStoreException;

    /** Returns whether the object is in an archive class, and has no restored copy that could be read back. */
    boolean needsRestore(ObjectStat object) throws ObjectStoreException;

    /** Returns whether the bucket's policies choose files by their times, which then have to show that a file is cold. */
    boolean selectsByTime() throws ObjectStoreException;

    /** Returns whether they choose files by their access times. */
    boolean selectsByReads() throws ObjectStoreException;

    /** Names the rules that can delete objects of the bucket at any time. */
    List<String> listExpiryRules() throws ObjectStoreException;
}
