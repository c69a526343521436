package io.spillway.cluster.directory.engine;

import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Verified;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand.SetVersioning;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.TagObject;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand.ChangeStoragePolicy;
import io.spillway.cluster.directory.TieringCommand.Judged;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A rule has versions kept by another storage policy. */
class StoragePolicyChangeTest extends TransitionScenario {
    private static final StoragePolicyName DISKS = new StoragePolicyName("archive-disks");

    private Candidate candidate() throws Exception {
        return directory.candidates().findVersion(container, KEY, put.version()).orElseThrow();
    }

    private StoragePolicyName storagePolicy() throws Exception {
        return directory.findVersionById(container, KEY, put.version()).map(version -> version.head().storagePolicy())
                .orElseThrow();
    }

    @Test
    void aCommandThatIsRepeatedChangesTheVersionOnceAndOutlivesARestart() throws Exception {
        ObjectVersion before = directory.findCurrentVersion(container, KEY).orElseThrow();
        ChangeStoragePolicy change = new ChangeStoragePolicy(container, DISKS,
                List.of(new Judged(KEY, put.version(), Optional.empty())));
        OperationId operation = directory.newOperation();
        for (int i = 0; i < 2; i++) {
            assertThat(directory.propose(operation, change, Directory.PROPOSAL_TIMEOUT))
                    .isEqualTo(new Outcome.Moved(1));
        }
        assertThat(transitions.setStoragePolicy(container, DISKS, List.of(candidate()))).as("it has it already")
                .isZero();
        directory.close();
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), Clock.systemUTC(), random);

        assertThat(storagePolicy()).isEqualTo(DISKS);
        assertThat(candidate().storagePolicy()).contains(DISKS);
        assertThat(candidate().touched()).as("policies need not look at it again").isEmpty();
        assertThat(directory.findCurrentVersion(container, KEY).orElseThrow()).usingRecursiveComparison()
                .ignoringFields("head.storagePolicy").isEqualTo(before);
        assertThat(changes()).extracting(Change::kind).containsExactly(Change.Kind.PUT, Change.Kind.STORED);
    }

    @Test
    void aVersionThatHasChangedSinceItWasJudgedIsLeftAlone() throws Exception {
        Candidate judged = candidate();
        directory.propose(new TagObject(container, KEY, Optional.empty(), new Tags(Map.of("keep", "here"))));

        assertThat(transitions.setStoragePolicy(container, DISKS, List.of(judged))).isZero();
        assertThat(storagePolicy()).isEqualTo(put.head().storagePolicy());
        assertThat(transitions.setStoragePolicy(container, DISKS, List.of(candidate()))).isOne();
    }

    @Test
    void anOldVersionIsChangedAndADeleteMarkerIsNone() throws Exception {
        directory.propose(new SetVersioning(container, Versioning.ENABLED));
        Outcome.Marked marked = (Outcome.Marked) directory.propose(new DeleteObject(container, KEY, Optional.empty(),
                WriteCondition.ALWAYS, writes.version(), Writes.GRACES));
        var marker = new Judged(KEY, marked.publicId(), Optional.empty());

        assertThat(directory.propose(new ChangeStoragePolicy(container, DISKS, List.of(marker))))
                .isEqualTo(new Outcome.Moved(0));
        assertThat(transitions.setStoragePolicy(container, DISKS, List.of(candidate()))).isOne();
        assertThat(storagePolicy()).isEqualTo(DISKS);
    }

    @Test
    void itChangesInTheMiddleOfAMoveAndWhileTheBytesAreInATarget() throws Exception {
        Intent verified = verified();
        assertThat(transitions.setStoragePolicy(container, DISKS, List.of(candidate()))).isOne();
        Intent committed = advanced(verified, ((Verified) verified.state()).commit(FAR));
        directory.backups().recordBackup(container, remote(), 1_000, Optional.empty());
        advanced(committed, ((Committed) committed.state()).release(EVIDENCE));
        assertThat(storagePolicy()).isEqualTo(DISKS);

        assertThat(transitions.setStoragePolicy(container, put.head().storagePolicy(), List.of(candidate()))).isOne();
        assertThat(storagePolicy()).isEqualTo(put.head().storagePolicy());
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }
}
