package io.spillway.tier.engine;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetCapabilities;
import io.spillway.cloud.api.TargetCapabilities.Evidence;
import io.spillway.cloud.api.TargetCapabilities.StatEvidence;
import io.spillway.cloud.api.UploadJournal;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Grade;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.AuditSettings;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.evidence.LostVersions;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

/** What happens to objects in a target behind our back is found, told once for each cause, and mended where it can be. */
@Tag("slow")
class TargetAuditTest extends EngineScenario {
    private TestNode.Setup setup = super.setup();
    private final AtomicLong calls = new AtomicLong();

    private volatile Optional<Instant> lockedUntil = Optional.empty();

    @Override
    TestNode.Setup setup() {
        return setup.withCloud(store -> new Cloud(faults.apply(store)));
    }

    /** Counts calls, and like a cloud answers the digest that it has stored, whatever has become of the bytes. */
    private final class Cloud extends ForwardingCloudStore {
        private static final Map<CloudKey, StoredObject> STORED = new ConcurrentHashMap<>();

        Cloud(CloudStore store) {
            super(store);
        }

        @Override
        public TargetCapabilities capabilities() throws CloudException {
            TargetCapabilities own = super.capabilities();
            return readsAgain
                    ? own
                    : new TargetCapabilities(own.versions(), own.conditions(), new Evidence(own.evidence().small(),
                            own.evidence().large(), StatEvidence.STORED), own.parts(), own.maxObjectBytes(),
                            own.archives(), own.locks());
        }

        @Override
        public StoredObject put(CloudKey key, CloudSource source, PutCondition condition, UploadJournal journal)
                throws CloudException, IOException {
            StoredObject stored = super.put(key, source, condition, journal);
            STORED.put(key, stored);
            return stored;
        }

        @Override
        public StoredObject stat(CloudRef ref) throws CloudException {
            calls.incrementAndGet();
            try {
                return super.stat(ref);
            } catch (CloudException.Corrupt e) {
                if (readsAgain) {
                    throw e;
                }
                return STORED.get(ref.key());
            }
        }

        @Override
        public StoredObject recorded(CloudRef ref) throws CloudException {
            calls.incrementAndGet();
            StoredObject stored = super.recorded(ref);
            return new StoredObject(stored.key(), stored.version(), stored.etag(), stored.length(), stored.evidence(),
                    stored.modified(), stored.mark(), lockedUntil);
        }

        @Override
        public Listing list(String prefix, ListCursor after, int limit) throws CloudException {
            calls.incrementAndGet();
            if (isUnreadable) {
                throw new CloudException.Unavailable("no page can be read", Duration.ZERO);
            }
            whileItIsListed.run();
            Listing page = super.list(prefix, after, limit);
            return new Listing(page.items().stream().map(item -> isArchived && item instanceof Listing.Stored stored
                    ? new Listing.Stored(stored.ref(), stored.length(), stored.modified(), true)
                    : item).toList(), page.next());
        }

        @Override
        public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
            calls.incrementAndGet();
            if (isArchived) {
                throw new CloudException.Archived("reading " + ref.key());
            }
            return super.open(ref, range);
        }
    }

    private boolean isArchived;
    private boolean readsAgain = true;
    private boolean isUnreadable;
    private Runnable whileItIsListed = () -> {};

    private void restart(TestNode.Setup other) throws Exception {
        node.close();
        setup = other;
        node = TestNode.open(folder, setup());
    }

    private void release() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
    }

    private AuditReport audit() throws Exception {
        node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        return report();
    }

    private AuditReport report() throws Exception {
        return node.engine().auditor().reports().getFirst();
    }

    private List<Path> packs() throws Exception {
        try (var files = Files.walk(folder.resolve("target"))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).sorted().toList();
        }
    }

    private static void flip(Path file, int at) throws Exception {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    private List<Held> held() throws Exception {
        return node.directory().objects().page(node.bucket().ref(), 0, 100);
    }

    private record Version(ObjectKey key, VersionId version, long size, String target, RemoteObjects.Doubt doubt) {}

    private List<Version> lost() throws Exception {
        return new LostVersions(node.engine().readability()).page(Optional.empty()).versions().stream()
                .map(lost -> new Version(lost.version().key(), lost.version().version(),
                        lost.version().length(),
                        lost.loss().target().orElseThrow(), new RemoteObjects.Doubt(
                                RemoteObjects.Cause.valueOf(lost.loss().kind().name()),
                                lost.loss().since().orElseThrow())))
                .toList();
    }

    private List<Alarm> alarms() {
        return node.engine().alarms();
    }

    private Held ofK() throws Exception {
        return node.directory().objects().findByVersion(node.bucket().ref(), node.candidate("k").generation().version())
                .orElseThrow();
    }

    @Test
    void aListingCountsForWhatWasThereBeforeItAndIsInOrder() throws Exception {
        audit();
        node.clock().advance(Duration.ofMinutes(1));
        release();
        assertThat(node.engine().auditor().lastListedAt(ofK())).as("it came after the last listing").isEmpty();

        node.clock().advance(Duration.ofHours(25));
        Instant daily = now();
        Held before = ofK();
        node.engine().auditor().runDueAudits();
        assertThat(ofK()).as("a listing writes nothing of an object").isEqualTo(before);
        Optional<Instant> listed = node.engine().auditor().lastListedAt(ofK());
        assertThat(listed.orElseThrow()).isBetween(daily.minusSeconds(1), now());
        restart(setup);
        node.engine().auditor().requestAudit("cold").orElseThrow();
        assertThat(node.engine().auditor().lastListedAt(ofK())).as("until the next one is over").isEqualTo(listed);

        Held held = ofK();
        node.damage(node.bucket().ref());
        node.engine().auditor().runDueAudits();
        assertThat(node.engine().auditor().lastListedAt(held)).as("this one left the bucket out").isEqualTo(listed);

        restart(setup);
        Files.delete(packs().getFirst());
        audit();
        assertThat(node.engine().auditor().lastListedAt(ofK())).as("it is missing").isEmpty();
    }

    /** Such as those of a node that was lost after its last backup. */
    @Test
    void anUploadThatNothingKnowsOfGoesAndOneThatCanGoOnStays() throws Exception {
        byte[] large = bytes(4, (1 << 20) + 1000);
        node.put("large", large);
        List<CloudKey> known = new ArrayList<>();
        faults.onPut((store, key, source, condition, journal) -> {
            if (source.length() < large.length) {
                return store.put(key, source, condition, journal);
            }
            known.add(key);
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> store.put(key, new BrokenSource(source), condition, journal));
            throw new CloudException.Unavailable("the line is down", Duration.ofDays(3));
        });
        run(monthAhead(), RunRequest.Reach.EVERYTHING);
        for (int i = 0; i < 120 && known.isEmpty(); i++) {
            assertThat(node.engine().loop().awaitRunMoves("archive", now(), Duration.ofSeconds(2))).isFalse();
        }
        CloudKey unknown = new CloudKey(known.getFirst().value().replace("-1.pack", "-9.pack"));
        assertThatExceptionOfType(IOException.class).isThrownBy(() -> node.cloud().put(unknown,
                new BrokenSource(new CloudSource.BytesSource(large)), PutCondition.ALWAYS,
                new UploadJournal.InMemoryUploadJournal()));
        assertThat(uploads()).containsExactlyInAnyOrder(known.getFirst(), unknown);
        // The failed moves may have paused the target, and nobody audits a paused one.
        node.engine().targetChecks().checkTargets();
        assertThat(audit().over()).isTrue();
        assertThat(uploads()).as("it may be on its way").hasSize(2);
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        node.engine().targetChecks().checkTargets();

        assertThat(audit().over()).isTrue();

        assertThat(uploads()).containsExactly(known.getFirst());
        faults.none();
        node.clock().advance(Duration.ofDays(3));
        assertThat(node.settle(now())).isTrue();
        assertThat(uploads()).isEmpty();
        assertThat(node.read("large")).isEqualTo(large);
    }

    private List<CloudKey> uploads() throws CloudException {
        return node.cloud().uploads("", ListCursor.START, 10).uploads().stream().map(open -> open.upload().key())
                .toList();
    }

    /** Breaks off in the middle. */
    private record BrokenSource(CloudSource whole) implements CloudSource {
        @Override
        public long length() {
            return whole.length();
        }

        @Override
        public String crc32c() throws IOException {
            return whole.crc32c();
        }

        @Override
        public InputStream open(long offset) throws IOException {
            return new FilterInputStream(whole.open(offset)) {
                private long left = length() / 2;

                @Override
                public int read() throws IOException {
                    throw new IOException("broken off");
                }

                @Override
                public int read(byte[] bytes, int from, int count) throws IOException {
                    if (left <= 0) {
                        throw new IOException("broken off");
                    }
                    int read = super.read(bytes, from, (int) Math.min(left, count));
                    left -= read;
                    return read;
                }
            };
        }
    }

    @Test
    void aFormerVersionThatCannotBeReadIsNamedToo() throws Exception {
        node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        release();
        Generation former = node.candidate("k").generation();
        node.put("k", OTHER);
        for (Path pack : packs()) {
            Files.delete(pack);
        }
        node.clock().advance(Duration.ofDays(2));

        assertThat(audit().over()).isTrue();

        assertThat(lost()).singleElement().extracting(Version::version).isEqualTo(former.version());
        assertThat(node.read("k")).isEqualTo(OTHER);
    }

    @Test
    void whatIsInOrderIsProvenAnew() throws Exception {
        release();
        Instant before = held().getFirst().proof().at();
        node.clock().advance(Duration.ofDays(2));

        AuditReport report = audit();

        assertThat(report.over()).isTrue();
        assertThat(report.count(Figure.OBJECTS)).isEqualTo(1);
        assertThat(report.count(Figure.WHOLE)).isEqualTo(1);
        assertThat(held()).singleElement().satisfies(held -> {
            assertThat(held.proof().grade()).isEqualTo(Grade.WHOLE);
            assertThat(held.proof().at()).isAfter(before.plus(Duration.ofDays(1)));
        });
        assertThat(alarms()).isEmpty();
        assertThat(report.count(Figure.FOREIGN) + report.count(Figure.UNOWNED)).isZero();
    }

    @Test
    void aMissingObjectIsLostUntilItIsPutBack() throws Exception {
        release();
        Path pack = packs().getFirst();
        byte[] bytes = Files.readAllBytes(pack);
        Files.delete(pack);

        AuditReport report = audit();

        assertThat(report.troubles()).extracting(FaultSummary::cause, FaultSummary::objects, FaultSummary::versions)
                .containsExactly(tuple(Cause.MISSING, 1L, 1L));
        assertThat(alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("objects missing in target cold");
            assertThat(alarm.message()).startsWith("1 remote object is gone from there")
                    .contains("It holds bytes of 1 object of yours");
        });
        assertThat(lost()).extracting(version -> version.key().value()).containsExactly("k");
        assertThat(location()).as("the pointer stays").isInstanceOf(Location.Remote.class);

        Files.write(pack, bytes);
        assertThat(audit().troubles()).isEmpty();
        assertThat(alarms()).isEmpty();
        assertThat(lost()).isEmpty();
    }

    @Test
    void theAlarmOfALostObjectGoesWithIt() throws Exception {
        release();
        Files.delete(packs().getFirst());
        audit();
        assertThat(alarms()).hasSize(1);

        node.delete("k");
        node.engine().auditor().runDueAudits();

        assertThat(alarms()).isEmpty();
        assertThat(report().troubles()).isEmpty();
    }

    @Test
    void alteredTruncatedAndReplacedObjectsAreOneAlarm() throws Exception {
        node.put("l", OTHER);
        node.put("m", OTHER);
        release();
        List<Path> packs = packs();
        assertThat(packs).hasSize(3);
        flip(packs.get(0), 5000);
        byte[] bytes = Files.readAllBytes(packs.get(1));
        Files.write(packs.get(1), Arrays.copyOf(bytes, 1000));
        CloudKey third = new CloudKey(remoteKeys().getLast());
        node.cloud().put(third, new CloudSource.BytesSource(BYTES), PutCondition.ALWAYS,
                new UploadJournal.InMemoryUploadJournal());

        AuditReport report = audit();

        assertThat(report.troubles()).extracting(FaultSummary::cause, FaultSummary::objects)
                .containsExactly(tuple(Cause.ALTERED, 3L));
        assertThat(alarms()).singleElement().extracting(Alarm::subject).isEqualTo("objects altered in target cold");
        assertThat(lost()).hasSize(3);
    }

    @Test
    void whatIsStillHereMovesAnew() throws Exception {
        tier();
        Path first = packs().getFirst();
        Files.delete(first);

        AuditReport report = audit();

        assertThat(report.count(Figure.MOVED_ANEW)).isEqualTo(1);
        assertThat(report.troubles()).isEmpty();
        assertThat(lost()).isEmpty();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        assertThat(packs()).hasSize(1).doesNotContain(first);
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(alarms()).singleElement().extracting(Alarm::subject)
                .isEqualTo("objects moved anew to target cold");
        audit();
        assertThat(alarms()).isEmpty();
    }

    @Test
    void objectsOfNobodyAndOfOthersAreToldAndStay() throws Exception {
        release();
        String ours = remoteKeys().getFirst();
        for (int i = 0; i < 3; i++) {
            foreign("holiday/photo-" + i);
            foreign(ours.replaceAll("-[0-9]+\\.pack", "-" + (7 + i) + ".pack"));
        }
        AuditReport young = audit();
        assertThat(young.count(Figure.FOREIGN) + young.count(Figure.UNOWNED)).as("they may be on their way").isZero();
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));

        AuditReport report = audit();

        assertThat(report.count(Figure.FOREIGN)).isEqualTo(3);
        assertThat(report.examples()).containsEntry(Figure.FOREIGN, "holiday/photo-0");
        assertThat(report.count(Figure.UNOWNED)).isEqualTo(3);
        assertThat(alarms()).extracting(Alarm::subject).containsExactlyInAnyOrder("objects of nobody in target cold",
                "objects of others in target cold");
        assertThat(remoteKeys()).hasSize(4);
    }

    @Test
    void whatAFormerOwnerLeftIsNeitherForeignNorCalledGarbage() throws Exception {
        release();
        String former = UUID.randomUUID().toString();
        foreign(remoteKeys().getFirst().replace(TestNode.CLUSTER.toString(), former));
        foreign(former + "/keys/0-0");
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));

        assertThat(audit().count(Figure.FOREIGN)).isZero();
        assertThat(alarms()).singleElement().extracting(Alarm::message).asString()
                .contains("only copy", "--former-owner " + former).doesNotContain("delete them");
    }

    @Test
    void nothingIsNobodysWhileABucketCannotBeRead() throws Exception {
        release();
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        node.damage(node.bucket().ref());

        assertThat(audit().count(Figure.UNOWNED)).isZero();
        assertThat(unmet(report())).contains(AuditClaims.COMPARED);
    }

    private void foreign(String key) throws Exception {
        StoredObject _ = node.cloud().put(new CloudKey(key), new CloudSource.BytesSource(OTHER), PutCondition.ALWAYS,
                new UploadJournal.InMemoryUploadJournal());
    }

    @Test
    void garbageIsSomebodys() throws Exception {
        release();
        node.delete("k");
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));

        AuditReport report = audit();

        assertThat(report.count(Figure.OBJECTS)).isZero();
        assertThat(report.count(Figure.UNOWNED)).isZero();
        assertThat(remoteKeys()).hasSize(1);
    }

    @Test
    void aScheduledAuditDoesNotDownloadWhatWasJustUploaded() throws Exception {
        readsAgain = false;
        node.engine().auditor().runDueAudits();
        release();
        node.clock().advance(Duration.ofMinutes(10));
        node.engine().auditor().runDueAudits();

        assertThat(report().count(Figure.BYTES_READ)).isLessThan(BYTES.length / 2);
        assertThat(report().count(Figure.SAMPLES)).isOne();

        node.clock().advance(Duration.ofDays(30));
        node.engine().auditor().runDueAudits();
        assertThat(report().count(Figure.WHOLE)).isOne();
    }

    /** A target that vouches for its bytes is sampled, and read whole as far as there are bytes. */
    @Test
    void bytesThatRotUnderAGoodDigestAreFoundByReadingThem() throws Exception {
        readsAgain = false;
        release();
        assertThat(audit().count(Figure.WHOLE)).isEqualTo(1);
        flip(packs().getFirst(), 5000);

        assertThat(audit().troubles()).extracting(FaultSummary::cause).containsExactly(Cause.ALTERED);
    }

    /** The target vouches for its bytes, and a scheduled audit only samples a new upload. */
    @Test
    void ofAPlainObjectABlockIsComparedWithItsChecksum() throws Exception {
        readsAgain = false;
        restart(setup.withKeys(EncryptionKeys.NONE));
        release();
        assertThat(sample().count(Figure.SAMPLES)).isOne();

        for (int metachunk = 0; metachunk < 3; metachunk++) {
            flip(packs().getFirst(), metachunk * TestNode.METACHUNK + 5_000);
        }

        assertThat(sample().troubles()).extracting(FaultSummary::cause).containsExactly(Cause.ALTERED);
    }

    @Test
    void anEmptiedObjectIsDamageAndNoOutage() throws Exception {
        readsAgain = false;
        node.put("k", bytes(4, 32 << 20));
        release();
        faults.empty(held().getFirst().object().key());

        assertThat(audit().troubles()).extracting(FaultSummary::cause).containsExactly(Cause.ALTERED);
        assertThat(lost()).hasSize(1);
    }

    @Test
    void aSampleIsDecrypted() throws Exception {
        readsAgain = false;
        release();
        assertThat(sample().count(Figure.SAMPLES)).isEqualTo(1);
        assertThat(held().getFirst().proof().grade()).isEqualTo(Grade.SAMPLE);
        byte[] bytes = Files.readAllBytes(packs().getFirst());
        for (int at = 72; at < bytes.length - 200; at += 1000) {
            bytes[at] ^= 1;
        }
        Files.write(packs().getFirst(), bytes);

        assertThat(sample().troubles()).extracting(FaultSummary::cause).containsExactly(Cause.ALTERED);
    }

    @Test
    void aFolderIsReadInFullWhateverTheBudget() throws Exception {
        node.put("other", OTHER);
        release();
        restart(setup.withAudit(new AuditSettings(Duration.ofDays(30), 10, 1)));
        assertThat(unmet(audit())).isEmpty();
        flip(packs().getLast(), 5000);

        assertThat(unmet(audit())).containsExactly(AuditClaims.INTACT);
    }

    @Test
    void anAuditThatItsBudgetCutsShortSaysSoAndTheNextReadsTheRest() throws Exception {
        readsAgain = false;
        node.put("other", OTHER);
        release();
        assertThat(unmet(audit())).isEmpty();
        restart(setup.withAudit(new AuditSettings(Duration.ofDays(30), 1000, 1)));
        flip(packs().getLast(), 5000);

        assertThat(unmet(audit())).containsExactly(AuditClaims.READ);
        restart(setup);
        assertThat(unmet(report())).containsExactly(AuditClaims.READ);
        assertThat(unmet(audit())).contains(AuditClaims.INTACT);
    }

    @Test
    void aFullAuditReadsEverythingWhateverTheBudget() throws Exception {
        readsAgain = false;
        node.put("other", OTHER);
        release();
        restart(setup.withAudit(new AuditSettings(Duration.ofDays(30), 1000, 1)));

        node.engine().auditor().requestAudit(report().target(), Depth.FULL).orElseThrow();
        node.engine().auditor().runDueAudits();

        assertThat(unmet(report())).isEmpty();
        assertThat(report().count(Figure.WHOLE)).isEqualTo(packs().size());
        assertThat(unmet(audit())).as("the next audit keeps to the budget").containsExactly(AuditClaims.READ);
    }

    @Test
    void anAuditChecksTheBackupOfTheSettingsInATargetWithoutBuckets() throws Exception {
        assertThat(unmet(audit())).isEmpty();
        List<Path> before = settingsBackups();
        assertThat(before).isNotEmpty();
        for (Path backup : before) {
            flip(backup, 100);
        }
        node.clock().advance(Duration.ofMinutes(1));

        assertThat(unmet(audit())).isEmpty();

        assertThat(settingsBackups()).anyMatch(backup -> !before.contains(backup));
    }

    @Test
    void aScheduledAuditReadsTheBackupsAndSaysWhichItReplaced() throws Exception {
        assertThat(audit().count(Figure.BACKUPS_REPLACED)).as("the first backup replaces none").isZero();
        assertThat(alarms()).isEmpty();
        for (Path backup : settingsBackups()) {
            flip(backup, 100);
        }
        node.clock().advance(Duration.ofDays(31));

        node.engine().auditor().runDueAudits();

        assertThat(report().examples()).containsEntry(Figure.BACKUPS_REPLACED, "the backup of the settings");
        assertThat(alarms()).extracting(Alarm::subject).containsExactly("backups replaced in target cold");
        assertThat(audit().count(Figure.BACKUPS_REPLACED)).isZero();
        assertThat(alarms()).isEmpty();
    }

    private List<Path> settingsBackups() throws Exception {
        try (var files = Files.walk(folder.resolve("target"))) {
            return files.filter(file -> Files.isRegularFile(file) && file.toString().contains("/namespace/")).toList();
        }
    }

    private List<Check> unmet(AuditReport report) {
        return node.engine().auditor().assess(report).unmet();
    }

    /** Runs a scheduled audit while the packs are so new that it only samples them. */
    private AuditReport sample() throws Exception {
        restart(setup.withAudit(new AuditSettings(Duration.ofMinutes(10), 100, 1 << 30)));
        node.engine().auditor().runDueAudits();
        node.clock().advance(Duration.ofMinutes(11));
        node.engine().auditor().runDueAudits();
        return report();
    }

    @Test
    void anObjectInAnArchiveClassIsTold() throws Exception {
        readsAgain = false;
        release();
        faults.onOpen((_, ref, _) -> {
            throw new CloudException.Archived("reading " + ref.key());
        });

        assertThat(audit().troubles()).extracting(FaultSummary::cause).containsExactly(Cause.ARCHIVED);
        assertThat(alarms()).singleElement().extracting(Alarm::subject).isEqualTo("objects archived in target cold");
        faults.none();
        assertThat(audit().troubles()).isEmpty();
    }

    /** A rule of the bucket can do that to all objects in a night, whose proofs are fresh. */
    @Test
    void aListingTellsSoonWhatIsArchivedMissingOrOfNobody() throws Exception {
        readsAgain = false;
        node.put("other", OTHER);
        release();
        assertThat(audit().troubles()).isEmpty();
        long proven = report().count(Figure.WHOLE);
        calls.set(0);
        node.clock().advance(Duration.ofMinutes(9));
        node.engine().auditor().runDueAudits();
        assertThat(calls).as("it is not ten minutes yet").hasValue(0);

        isArchived = true;
        node.clock().advance(Duration.ofMinutes(2));
        node.engine().auditor().runDueAudits();

        assertThat(report().troubles()).containsExactly(
                new FaultSummary(Cause.ARCHIVED, 2, 2, report().troubles().getFirst().example()));
        calls.set(0);
        node.clock().advance(Duration.ofHours(23));
        node.engine().auditor().runDueAudits();
        assertThat(calls).as("what is in doubt is proven again once a day").hasValue(0);
        isArchived = false;
        node.clock().advance(Duration.ofDays(2));
        node.engine().auditor().runDueAudits();
        assertThat(report().troubles()).isEmpty();
        Path pack = packs().getFirst();
        Files.move(pack, pack.resolveSibling(pack.getFileName().toString().replace("-1.pack", "-2.pack")));
        node.clock().advance(Duration.ofDays(1).plusMinutes(1));
        node.engine().auditor().runDueAudits();
        assertThat(report().troubles()).extracting(FaultSummary::cause).containsExactly(Cause.MISSING);
        assertThat(report().count(Figure.UNOWNED)).isOne();
        assertThat(report().count(Figure.WHOLE)).as("a look proves nothing").isEqualTo(proven);
    }

    @Test
    void aLockThatWouldKeepDeletedBytesTooLongIsAnAlarm() throws Exception {
        release();
        for (Duration lock : List.of(Duration.ofDays(89), Duration.ofDays(91), Duration.ZERO)) {
            lockedUntil = Optional.of(node.clock().instant().plus(lock));
            boolean tooLong = lock.toDays() > 90;

            assertThat(audit().count(Figure.LOCKED)).isEqualTo(tooLong ? 1 : 0);

            assertThat(node.engine().alarms().stream().map(Alarm::subject))
                    .isEqualTo(tooLong ? List.of("objects locked in target cold") : List.of());
        }
    }

    @Test
    void listingsGoOnWhenTheBytesOfTheBudgetAreSpent() throws Exception {
        readsAgain = false;
        release();
        restart(setup.withAudit(new AuditSettings(Duration.ofDays(30), 1000, 1)));
        node.engine().auditor().runDueAudits();
        isArchived = true;
        assertThat(audit().count(Figure.BYTES_READ)).as("a doubt is looked into at any price").isGreaterThan(1);
        isArchived = false;

        node.clock().advance(Duration.ofHours(25));
        node.engine().auditor().runDueAudits();

        assertThat(report().troubles()).isEmpty();
    }

    @Test
    void aNameThatOnlyLooksLikeAPacksIsSomebodyElses() throws Exception {
        release();
        foreign(TestNode.CLUSTER + "/2026/01/01/x-9999999999.pack");
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));

        assertThat(audit().count(Figure.FOREIGN)).isOne();
    }

    /** A look has no aim that an audit could take over. */
    @Test
    void anAuditThatIsAskedForDuringALookComesBehindIt() throws Exception {
        release();
        assertThat(audit().troubles()).isEmpty();
        node.clock().advance(Duration.ofDays(1).plusMinutes(1));
        Optional<Instant> former = report().ended();
        List<AuditReport> answers = new ArrayList<>();
        whileItIsListed = () -> {
            whileItIsListed = () -> {};
            try {
                answers.add(node.engine().auditor().requestAudit("cold").orElseThrow());
            } catch (ObjectStoreException e) {
                throw new IllegalStateException(e);
            }
        };
        node.engine().auditor().runDueAudits();
        assertThat(answers).singleElement().satisfies(answer -> assertThat(answer.over()).isFalse());
        assertThat(report().over()).as("it is still to come").isFalse();

        node.engine().auditor().runDueAudits();
        assertThat(report().over()).isTrue();
        assertThat(report().ended()).as("a look ends no audit").isPresent().isNotEqualTo(former);
    }

    /** The budget is as scarce as the default is for 25,000,000 packs: it pays for four listings. */
    @Test
    void aScarceBudgetLastsTheWholeIntervalAndRaisesAnAlarm() throws Exception {
        readsAgain = false;
        for (int i = 0; i < 10; i++) {
            node.put("more-" + i, bytes(i, 20_000));
        }
        release();
        restart(setup.withAudit(new AuditSettings(Duration.ofDays(30), 22, 1 << 30)));
        assertThat(audit().count(Figure.WHOLE)).isPositive();

        for (int day = 1; day < 30; day++) {
            node.clock().advance(Duration.ofDays(1));
            node.engine().auditor().runDueAudits();
            assertThat(node.engine().auditor().lastComparedAt("cold").orElseThrow())
                    .as("the last listing on day %d", day)
                    .isAfter(node.clock().instant().minus(Duration.ofDays(11)));
        }

        assertThat(report().count(Figure.REQUESTS)).isLessThanOrEqualTo(22);
        assertThat(node.engine().alarms()).filteredOn(alarm -> alarm.subject().equals("audit budget of target cold"))
                .singleElement().asString().contains("tier.audit-requests to at least 40");
        restart(setup.withAudit(new AuditSettings(Duration.ofDays(30), 40, 1 << 30)));
        node.engine().auditor().runDueAudits();
        assertThat(node.engine().alarms()).extracting(Alarm::subject).doesNotContain("audit budget of target cold");
    }

    /** The rest is for the next month, and a restart in between forgets nothing. */
    @Test
    void anAuditKeepsItsBudgetAndGoesOnWhereItWas() throws Exception {
        int objects = 40;
        for (int i = 0; i < objects; i++) {
            node.put("more-" + i, bytes(i, 20_000));
        }
        release();
        for (Path pack : packs()) {
            Files.delete(pack);
        }
        var few = new AuditSettings(Duration.ofDays(30), 50, 1 << 30);
        restart(setup.withAudit(few));
        calls.set(0);

        AuditReport first = audit();

        assertThat(first.over()).isFalse();
        assertThat(first.waits()).hasValueSatisfying(why -> assertThat(why).contains("tier.audit-requests"));
        assertThat(calls.get()).isBetween(20L, 25L);
        long found = first.troubles().getFirst().objects();
        assertThat(found).isBetween(20L, 25L);
        node.engine().auditor().runDueAudits();
        assertThat(calls.get()).as("nothing is asked before the month is over").isLessThanOrEqualTo(25);

        restart(setup);
        node.engine().auditor().runDueAudits();
        assertThat(alarms()).as("a restart tells again").hasSize(1);
        node.clock().advance(Duration.ofDays(31));
        node.engine().auditor().runDueAudits();
        assertThat(report().over()).isTrue();
        assertThat(report().troubles()).extracting(FaultSummary::objects).containsExactly(objects + 1L);
        assertThat(report().count(Figure.OBJECTS)).isBetween(objects + 1L, objects + 2L);
        assertThat(lost()).hasSize(objects + 1);
        assertThat(alarms()).hasSize(1);
    }

    @Test
    void aTargetThatIsAwayLosesNothing() throws Exception {
        release();
        Path target = folder.resolve("target");
        Path elsewhere = Files.move(target, folder.resolve("elsewhere"));
        Files.createDirectory(target);

        AuditReport report = audit();

        assertThat(report.over()).isFalse();
        assertThat(report.troubles()).isEmpty();
        assertThat(report.waits()).isPresent();
        assertThat(lost()).isEmpty();
        Files.delete(target);
        Files.move(elsewhere, target);
        node.clock().advance(Duration.ofMinutes(6));
        assertThat(audit().over()).isTrue();
    }

    /** All else may go well there, so that nobody would hear of it. */
    @Test
    void anAuditThatDoesNotGetThroughIsToldTheSecondTime() throws Exception {
        release();
        isUnreadable = true;
        assertThat(audit().waits()).contains("no page can be read");
        assertThat(alarms()).isEmpty();
        audit();
        assertThat(alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("audit of target cold");
            assertThat(alarm.message()).contains("no page can be read");
        });
        isUnreadable = false;
        assertThat(audit().over()).isTrue();
        assertThat(alarms()).isEmpty();
    }

    /** Whoever has mended a target asks whether all is there, and not after a pause of minutes. */
    @Test
    void anAuditThatIsAskedForEndsThePauseOfItsTarget() throws Exception {
        release();
        isUnreadable = true;
        for (int i = 0; i < 3; i++) {
            audit();
        }
        assertThat(alarms()).extracting(Alarm::subject).contains("target cold");
        isUnreadable = false;
        assertThat(audit().over()).isTrue();
    }

    @Test
    void aPackIsOneRemoteObjectOfMany() throws Exception {
        restart(setup.withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD)));
        List<String> small = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            small.add("small-%02d".formatted(i));
            node.put(small.getLast(), bytes(i, 1 + i * 1_000));
        }
        release();
        assertThat(packs()).hasSize(2);
        for (Path pack : packs()) {
            Files.setLastModifiedTime(pack, FileTime.fromMillis(0));
            if (Files.size(pack) < BYTES.length) {
                Files.delete(pack);
            }
        }

        AuditReport report = audit();

        assertThat(report.troubles()).extracting(FaultSummary::objects, FaultSummary::versions)
                .containsExactly(tuple(1L, 12L));
        assertThat(lost()).extracting(version -> version.key().value()).containsExactlyElementsOf(small);
    }
}
