package io.spillway.cluster.api.restore;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.state.StateKind;

/**
 * The result of a directory rebuild.
 *
 * @param containers the restored containers, by name
 * @param findings what the operator must know, in order of discovery
 * @param lostVolumes missing volumes that held data; nothing waits for them any more
 * @param targets the targets with data or garbage of these containers, by name
 * @param dropped the state that was sealed with a master key that is missing
 * @param unfinished the containers that the restored node will finish, by name; nothing else here covers them
 */
public record RebuildResult(List<Container> containers, Totals totals, List<Finding> findings,
        Set<VolumeId> lostVolumes,
        List<Target> targets, Dropped dropped, List<Unfinished> unfinished) {
    public RebuildResult {
        containers = List.copyOf(containers);
        findings = List.copyOf(findings);
        lostVolumes = Set.copyOf(lostVolumes);
        targets = List.copyOf(targets);
        unfinished = List.copyOf(unfinished);
    }

    /**
     * A container that is not yet scanned.
     *
     * @param fetched empty if its backup is not yet fetched, so that it cannot be read
     */
    public record Unfinished(ContainerName name, Optional<Container> fetched) {
        public Optional<Instant> asOf() {
            return fetched.map(Container::asOf);
        }
    }

    /**
     * A container restored to the time of its backup.
     *
     * @param sequence the sequence number of its last change
     * @param target where the backup came from
     * @param asOf when the backup was made
     */
    public record Container(ContainerRef ref, AccountName account, ContainerName name, long sequence, long objects,
            long bytes, String target, Instant asOf, Optional<Protected> protection) {}

    /**
     * How far a protected container is complete.
     *
     * @param recoveryPoint the moment whose state it has; empty if it has none, and comes from its newest backup
     * @param fellBack keys that differ from the backup, because writes had not reached the target
     * @param laterWrites the changes that this or an earlier restore has set aside
     */
    public record Protected(Optional<Instant> recoveryPoint, long fellBack, long laterWrites) {}

    /**
     * Counts over all containers.
     *
     * @param lost versions whose bytes are gone
     * @param abortedUploads multipart uploads whose parts are gone
     */
    public record Totals(long objects, long bytes, long lost, long lostBytes, long abortedUploads) {}

    /**
     * A target as pointers and notes name it.
     *
     * @param versions whose bytes it holds
     */
    public record Target(String name, String fingerprint, long versions) {}

    /**
     * The sealed state that was dropped because it cannot be decrypted.
     *
     * @param accessKeys the IDs of the keys
     * @param targets the settings by target name; targets without credentials are not dropped
     * @param kinds every sealed kind present in the backup
     */
    public record Dropped(List<String> accessKeys, SortedMap<String, Map<String, String>> targets,
            List<StateKind> kinds) {
        public static final Dropped NOTHING = new Dropped(List.of(), new TreeMap<>(), List.of());

        public Dropped {
            accessKeys = List.copyOf(accessKeys);
            kinds = List.copyOf(kinds);
            targets = Collections.unmodifiableSortedMap(new TreeMap<>(targets));
        }
    }

    /** A discrepancy that the rebuild found. */
    public sealed interface Finding {
        /** The bucket that it is about. */
        ContainerName name();

        /** The namespace lists a container that has no backup. Requests to it fail as damaged. */
        record WithoutFile(ContainerRef container, AccountName account, ContainerName name) implements Finding {}

        /** The container is newer than the namespace backup, so it is registered from its own file. */
        record WithoutRow(ContainerRef container, AccountName account, ContainerName name) implements Finding {}

        /** The container was deleted and its name reused. Its remains are garbage-collected. */
        record Superseded(ContainerRef container, AccountName account, ContainerName name) implements Finding {}

        /** Two accounts' containers claim one name, and it cannot be told which is the newer: this one is left out. */
        record LeftOut(ContainerRef container, AccountName account, ContainerName name) implements Finding {}

        /**
         * The container comes from the backups of a former owner of a target.
         *
         * @param certain false if that owner's namespace could not be read, so that it may have deleted the container
         */
        record Inherited(AccountName account, ContainerName name, ClusterId owner,
                boolean certain) implements Finding {}

        /** A former owner's container is left out, because an unrelated one has its name. */
        record NameTaken(AccountName account, ContainerName name, ClusterId owner) implements Finding {}

        /**
         * The container is a kept or incomplete copy, and a former owner's backup has changes that it never received.
         */
        record StaleCopy(AccountName account, ContainerName name, ClusterId owner) implements Finding {}

        /**
         * A later owner deleted a container of this name, but a former owner's backup may have changes that it never
         * received.
         */
        record DeletedCopy(AccountName account, ContainerName name, ClusterId owner) implements Finding {}

        /** A former owner lists a container that was not replicated, and of which no backup can be read. */
        record NotInherited(AccountName account, ContainerName name, ClusterId owner) implements Finding {}

        /** The container was removed before the namespace's copy was made: it stays removed. */
        record Removed(ContainerRef container, AccountName account, ContainerName name) implements Finding {}
    }
}
