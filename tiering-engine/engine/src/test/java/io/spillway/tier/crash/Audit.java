package io.spillway.tier.crash;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Metachunks.Metachunk;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.node.TestNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Holds a node to what was acknowledged, and each remote object to an owner. */
final class Audit {
    private static final String PREFIX = TestNode.PREFIX;
    private static final Duration CENTURY = Duration.ofDays(36_500);

    private final TestNode node;
    private final Map<String, byte[]> expected;

    Audit(TestNode node, Map<String, byte[]> expected) {
        this.node = node;
        this.expected = expected;
    }

    /** Every acknowledged object is there, whole, with the same bytes; and none that was deleted. */
    void objectsAreWhole() throws Exception {
        assertThat(names()).containsExactlyInAnyOrderElementsOf(expected.keySet());
        for (var object : expected.entrySet()) {
            assertThat(Arrays.equals(node.read(Ledger.ref(object.getKey())), object.getValue())).as(object.getKey())
                    .isTrue();
            range(object.getKey(), object.getValue());
        }
        cohortsCountTheirIntents();
    }

    private void cohortsCountTheirIntents() throws Exception {
        Transitions transitions = node.directory().transitions();
        Map<Course, List<Long>> counted = new HashMap<>();
        Map<Course, List<Long>> found = new HashMap<>();
        BinaryOperator<List<Long>> sum = (a, b) -> List.of(a.get(0) + b.get(0), a.get(1) + b.get(1));
        transitions.cohorts(node.bucket().ref(), 0, 1000)
                .forEach(cohort -> counted.merge(cohort.course(), List.of(cohort.intents(), cohort.bytes()), sum));
        transitions.listIntents(node.bucket().ref(), Optional.empty(), 1000)
                .forEach(intent -> found.merge(Course.of(intent), List.of(1L, intent.generation().length()), sum));
        assertThat(counted).isEqualTo(found);
    }

    /** Returns whether a recall was interrupted, and no new intent has taken its place yet. */
    boolean hasUnresumedRecall() throws Exception {
        Transitions transitions = node.directory().transitions();
        for (Intent listed : transitions.listIntents(node.bucket().ref(), Optional.empty(), 1000)) {
            if (listed.movement() instanceof Intent.Movement.Recall) {
                TransitionState latest = transitions.latest(listed.container(), listed.generation()).orElseThrow()
                        .state();
                if (latest instanceof TransitionState.Fetching || latest instanceof TransitionState.Abandoned) {
                    return true;
                }
            }
        }
        return false;
    }

    /** All pieces of a version are in the same places, and what is in the target alone stands there. */
    void remoteBytesStand() throws Exception {
        for (Candidate candidate : candidates()) {
            assertThat(pieces(candidate).stream().map(piece -> piece.location().getClass()).distinct()).hasSize(1);
            for (Metachunk piece : pieces(candidate)) {
                if (piece.location() instanceof Location.Remote(RemoteCopy copy)) {
                    stands(copy);
                }
            }
        }
    }

    /** The same for every pointer; once what the story has lost has gone through its second proof. */
    void pointersAreWhole() throws Exception {
        remoteBytesStand();
        for (Candidate candidate : candidates()) {
            for (RemoteCopy copy : pieces(candidate).stream().flatMap(piece -> remote(piece.location()).stream())
                    .toList()) {
                stands(copy);
            }
        }
    }

    private void stands(RemoteCopy copy) throws Exception {
        StoredObject stored = node.cloud().stat(new CloudRef(new CloudKey(copy.key().substring(PREFIX.length())),
                generation(copy.version(), copy.etag())));
        assertThat(copy.etag()).contains(stored.etag());
        assertThat(copy.version()).isEqualTo(stored.version());
    }

    /** Nothing stands in the target that no pointer, no open intent, no note and no container answers for. */
    void everyRemoteObjectHasAnOwner() throws Exception {
        Set<String> owned = new HashSet<>(pointedTo());
        owned.addAll(garbage());
        Set<String> attempted = attempted();
        assertThat(standing()).filteredOn(object -> !attempted.contains(object.substring(0, object.lastIndexOf('@'))))
                .isSubsetOf(owned);
        assertThat(uploadKeys()).isSubsetOf(attempted);
    }

    /** After all garbage was collected, and a backup: only what pointers name, one copy of each, nothing half sent. */
    void nothingButWhatIsNeededIsLeft() throws Exception {
        assertThat(node.engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        assertThat(standing()).containsExactlyInAnyOrderElementsOf(pointedTo());
        onlyDailyBackupsAreLeft();
        assertThat(uploadKeys()).isEmpty();
        assertThat(notes()).isEmpty();
    }

    /** Of the bucket and of the namespace: one backup a day, of the last seven days that have one. */
    private void onlyDailyBackupsAreLeft() throws Exception {
        Map<String, List<Long>> days = remoteKeys().stream().filter(this::isBackup)
                .collect(Collectors.groupingBy(key -> key.substring(0, key.lastIndexOf('/')), Collectors.mapping(
                        key -> Long.parseLong(key.substring(key.lastIndexOf('-') + 1, key.lastIndexOf('.')))
                                / Duration.ofDays(1).toMillis(),
                        Collectors.toList())));
        assertThat(days.keySet()).hasSize(2).filteredOn(folder -> folder.endsWith("/backups/namespace")).hasSize(1);
        assertThat(days.values()).allSatisfy(
                each -> assertThat(each).doesNotHaveDuplicates().hasSizeLessThanOrEqualTo(7));
    }

    /** The keys of what is current, all versions that have ids of their own, and former ones that are {@code null}. */
    private List<String> names() throws Exception {
        Stream<String> versions = node.cluster().store()
                .listVersions(node.context(), TestNode.BUCKET,
                        new VersionListRequest("", "", "", Optional.empty(), ListRequest.MAX_LIMIT))
                .entries().stream()
                .filter(entry -> entry instanceof VersionListing.Version(var id, _, boolean latest)
                        && !(latest && id.equals(VersionId.NULL)))
                .map(entry -> Ledger.version(entry.key().value(), entry.id()));
        return Stream.concat(current().stream().map(candidate -> candidate.generation().key().value()), versions)
                .toList();
    }

    private void range(String name, byte[] bytes) throws Exception {
        int from = bytes.length / 3;
        int length = Math.min(bytes.length - from, 2 * TestNode.METACHUNK + 5);
        ByteBuffer target = ByteBuffer.allocate(length);
        try (ObjectContent content = node.open(Ledger.ref(name))) {
            content.select(new ByteRange(from, length));
            while (target.hasRemaining() && content.read(target) >= 0) {
                assertThat(target.position()).isPositive();
            }
        }
        assertThat(Arrays.equals(target.array(), Arrays.copyOfRange(bytes, from, from + length))).as(name).isTrue();
    }

    /** What is current, and former versions. */
    private List<Candidate> candidates() throws Exception {
        return Stream.concat(current().stream(),
                node.directory().candidates().noncurrentVersions(node.bucket().ref(), Optional.empty(), 100).stream())
                .toList();
    }

    private List<Candidate> current() throws Exception {
        return node.directory().candidates().page(node.bucket().ref(), CandidateFilter.ALL, Optional.empty(), 100);
    }

    private List<Metachunk> pieces(Candidate candidate) throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), candidate.generation()).orElseThrow();
    }

    private Set<String> pointedTo() throws Exception {
        var objects = new HashSet<String>();
        for (Candidate candidate : candidates()) {
            pieces(candidate).forEach(piece -> remote(piece.location()).ifPresent(
                    copy -> objects.add(copy.key() + "@" + generation(copy.version(), copy.etag()))));
        }
        return objects;
    }

    private static Generation.Exact generation(Optional<String> version, Optional<String> etag) {
        return Generation.Exact.of(version, etag.orElse(""));
    }

    /** Objects that a note names exactly. */
    private Set<String> garbage() throws Exception {
        var objects = new HashSet<String>();
        for (GarbageNote note : notes()) {
            if (note instanceof GarbageNote.RemoteBytes bytes) {
                objects.add(bytes.remote().key() + "@" + generation(bytes.remote().version(), bytes.remote().etag()));
            }
        }
        return objects;
    }

    /** Keys of attempts that are open, or have left a note. */
    private Set<String> attempted() throws Exception {
        var keys = new HashSet<String>();
        for (GarbageNote note : notes()) {
            if (note instanceof GarbageNote.RemoteAttempt attempt) {
                keys.add(attempt.remoteKey());
            }
        }
        for (Intent intent : node.directory().transitions().openIntents(node.bucket().ref(), Optional.empty(), 100)) {
            if (intent.state() instanceof TransitionState.Attempted attempted) {
                keys.add(attempted.attempt().remoteKey());
            }
        }
        return keys;
    }

    private List<GarbageNote> notes() throws Exception {
        return node.directory().garbage()
                .dueNotes(node.bucket().ref(), node.clock().instant().plus(CENTURY), Optional.empty(), 1000).stream()
                .filter(note -> !(note instanceof GarbageNote.LocalChunks)).toList();
    }

    /** All versions of what is no backup: what is only hidden still costs money. */
    private List<String> standing() throws Exception {
        return node.cloud().list("", ListCursor.START, 1000).items().stream().map(Listing.Stored.class::cast)
                .filter(item -> !item.key().equals(TargetOwnership.MARKER) && !isBackup(PREFIX + item.key()))
                .map(item -> PREFIX + item.key() + "@" + item.ref().generation()).toList();
    }

    private List<String> remoteKeys() throws Exception {
        Listing page = node.cloud().list("", ListCursor.START, 1000);
        return page.items().stream().map(Listing.Item::key).filter(key -> !key.equals(TargetOwnership.MARKER))
                .map(key -> PREFIX + key).toList();
    }

    private List<String> uploadKeys() throws Exception {
        UploadListing page = node.cloud().uploads("", ListCursor.START, 1000);
        return page.uploads().stream().map(open -> PREFIX + open.upload().key()).toList();
    }

    private boolean isBackup(String key) {
        return key.startsWith(PREFIX + TestNode.CLUSTER + "/backups/");
    }

    private static Optional<RemoteCopy> remote(Location location) {
        return switch (location) {
            case Location.Near _ -> Optional.empty();
            case Location.Remote remote -> Optional.of(remote.copy());
            case Location.Both both -> Optional.of(both.copy());
        };
    }
}
