package io.spillway.replication;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.SettingsMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
class FormatLevelsOfSitesTest extends TwoSites {
    private static ContainerRef ref(SiteOnDisk site) {
        return site.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
    }

    private void awaitDocumentsAtB(Map<String, String> documents) throws Exception {
        SiteOnDisk.await("the documents",
                () -> b.node().directory().findContainer(new ContainerName(BUCKET)).isPresent()
                        && b.node().directory().documents().documents(ref(b)).equals(documents));
    }

    @Test
    void settingsDocumentsAndImportedTimesReachTheSecondSite() throws Exception {
        a.create(BUCKET);
        a.node().directory().documents().setDocument(ref(a), "cors", Optional.of("<one/>"));
        Instant old = Instant.parse("2011-11-11T11:11:11Z");
        ObjectStat imported = a.node().imports().importObject(SiteOnDisk.context(),
                new PutRequest(new ContainerName(BUCKET), new ObjectKey("old"), ObjectAttributes.NONE, Set.of(),
                        Optional.empty(), WriteCondition.ALWAYS),
                SourceHistory.of(old), new SiteOnDisk.Bytes(text("old")));
        a.pairWith(b, "*");
        awaitDocumentsAtB(Map.of("cors", "<one/>"));
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        assertThat(b.store().stat(SiteOnDisk.context(), imported.ref()).modified()).isEqualTo(old);

        a.node().directory().documents().setDocument(ref(a), "cors", Optional.empty());
        awaitDocumentsAtB(Map.of());
    }

    /** Pairs the sites with one object at both, and returns the secret of the pair. */
    private Secret pair() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "first", text("first"));
        a.pairWith(b, "*");
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        return a.pair().site().orElseThrow().secret();
    }

    private static void awaitProblem(SiteOnDisk site, String alarm, String level) throws Exception {
        String problem = "the other site is " + level + ", and this release replicates from level 26: install this"
                + " release there; replication then resumes by itself";
        SiteOnDisk.await("the status", () -> site.pair().status().toString().contains(problem));
        SiteOnDisk.await("the alarm", () -> problem.equals(site.alarms().get(alarm)));
    }

    private static void awaitNoProblem(SiteOnDisk site, String alarm) throws Exception {
        SiteOnDisk.await("the end of the alarm", () -> !site.alarms().containsKey(alarm)
                && !site.pair().status().toString().contains("format level"));
    }

    @ParameterizedTest
    @ValueSource(ints = {23, 25})
    void anOldSecondaryGetsOnlyHeartbeatsAndTheBacklogAfterItsUpgrade(int level) throws Exception {
        var old = new OldSite(level, pair());
        b.replaceWith(old);
        awaitProblem(a, "site b", "at format level " + level);
        int earlier = old.received().size();

        a.put(BUCKET, "waiting", text("waiting"));
        assertThatThrownBy(() -> a.pair().verify()).hasMessageContaining("at format level " + level);
        assertThatThrownBy(() -> a.pair().leftBehind().list(ALL_LEFT, Optional.empty()))
                .hasMessageContaining("at format level " + level);
        int beforeWait = old.received().size();
        SiteOnDisk.await("two more rounds", () -> old.received().size() > beforeWait + 1);
        assertThat(old.received().stream().skip(earlier)).allMatch(Message.Heartbeat.class::isInstance);

        b.open();
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        awaitNoProblem(a, "site b");
    }

    @Test
    void anOldPrimaryIsRefusedWithTheRemedyUntilItsUpgrade() throws Exception {
        var old = new OldSite(25, pair());
        b.cutOff();
        a.put(BUCKET, "waiting", text("waiting"));
        a.stop();
        b.fail(SiteOnDisk.Fault.NONE);

        SiteOnDisk.await("the refusal", () -> old.beat(b) instanceof Message.SiteState
                && old.send(b, new Message.GetContainerState(ref(b))) instanceof Message.Failed);
        for (Message.SiteRequest request : List.<Message.SiteRequest>of(new Message.GetContainerState(ref(b)),
                new Message.Settings(new SettingsMessage.Read(1, "b", false)), new Message.OfferPrimaryRole(2))) {
            assertThat(old.send(b, request)).isInstanceOfSatisfying(Message.Failed.class,
                    failed -> assertThat(failed.reason()).contains("below format level 26", "install that release"));
        }
        awaitProblem(b, "site a", "below format level 26");
        assertThatThrownBy(() -> b.pair().promote(false, List.of())).hasMessageContainingAll("below format level 26",
                "promote --lost");

        a.open();
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        awaitNoProblem(b, "site a");
    }

    @Test
    void aForcedPromotionPassesAnOldPrimaryThatStillAnswersAndTellsItTheEpoch() throws Exception {
        var old = new OldSite(25, pair());
        a.stop();
        SiteOnDisk.await("the status",
                () -> old.beat(b) instanceof Message.SiteState && b.pair().status().toString().contains("below"));

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> promotion = threads.submit(() -> b.pair().promote(true, List.of()));
            SiteOnDisk.await("the promotion", () -> old.beat(b) instanceof Message.SiteState && promotion.isDone());
            var _ = promotion.get();
        }

        b.put(BUCKET, "later", text("later"));
        assertThat(old.beat(b)).isInstanceOfSatisfying(Message.SiteState.class, state -> {
            assertThat(state.role()).isEqualTo(Role.WRITES);
            assertThat(state.epoch()).isEqualTo(2);
        });
    }

    @Test
    void aPrimaryStepsDownForAnOldSiteThatWasPromoted() throws Exception {
        var old = new OldSite(25, pair());
        old.promote();

        b.replaceWith(old);

        SiteOnDisk.await("the change of roles", () -> a.pair().site().orElseThrow().role() == Role.FOLLOWS);
    }

    @Test
    void anOldSiteCannotBeAddedAsTheSecondary() {
        String token = "an-invitation-of-the-old-site";
        b.replaceWith(new OldSite(24, new Secret(token)));

        assertThatThrownBy(() -> a.pair().add("b", List.of(b.endpoint()), token, "a"))
                .hasMessageContainingAll("at format level 24", "spillway site remove");
        assertThat(a.pair().site()).isEmpty();
    }

    @Test
    void aChangedAclAndOwnershipReachTheSecondSiteAndItsCache() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("k"));
        a.pairWith(b, "*");
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        ObjectStat before = a.store().stat(SiteOnDisk.context(),
                ObjectRef.current(new ContainerName(BUCKET), new ObjectKey("k")));
        var bucket = b.store().configuration(before.ref().container());
        assertThat(bucket.access().hasAcls()).isFalse();

        Acl acl = Acl.Canned.PUBLIC_READ.resolve(bucket.owner(), bucket.owner());
        a.node().directory().documents().setDocument(ref(a), "ownership", Optional.of("ObjectWriter"));
        a.store().setAcl(SiteOnDisk.context(), before.ref(), acl);

        SiteOnDisk.await("the ACL",
                () -> b.store().stat(SiteOnDisk.context(), before.ref()).attributes().system(Acl.NAME)
                        .equals(acl.encode(bucket.owner()))
                        && b.store().configuration(before.ref().container()).access().hasAcls());
        assertThat(b.store().stat(SiteOnDisk.context(), before.ref()).modified()).isEqualTo(before.modified());
    }

    @Test
    void longDocumentsAndAFullPageFitTheSmallProfile() throws Exception {
        a.create(BUCKET);
        Map<String, String> documents = Map.of("cors", "c".repeat(65_000), "website", "w".repeat(65_000));
        for (var document : documents.entrySet()) {
            a.node().directory().documents().setDocument(ref(a), document.getKey(), Optional.of(document.getValue()));
        }
        a.putAll(BUCKET, 40, i -> "k" + i, _ -> new byte[8000]);
        a.pairWith(b, "*");
        awaitDocumentsAtB(documents);
        SiteOnDisk.awaitEqual(a, b, BUCKET);
    }

    @Test
    void longDocumentsAndTenThousandEncryptedPartsFitTheSmallProfile() throws Exception {
        createWithLongDocuments();
        ObjectHead head = putTenThousandParts(a);
        a.pairWith(b, "*");
        awaitObject(b, head);
        assertThat(b.node().directory().documents().documents(ref(b))).hasSize(2);
    }

    @Test
    void theyAlsoFitWhenAFormerPrimaryRejoins() throws Exception {
        createWithLongDocuments();
        a.pairWith(b, "*");
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        awaitDocumentsAtB(a.node().directory().documents().documents(ref(a)));
        b.cutOff();
        b.pair().promote(true, List.of());
        ObjectHead head = putTenThousandParts(b);
        b.fail(SiteOnDisk.Fault.NONE);
        awaitObject(a, head);
    }

    private void createWithLongDocuments() throws Exception {
        a.create(BUCKET);
        for (String kind : List.of("cors", "website")) {
            a.node().directory().documents().setDocument(ref(a), kind, Optional.of("x".repeat(65_000)));
        }
    }

    /** Writes the metadata of such an object, without its 50 GiB. */
    private static ObjectHead putTenThousandParts(SiteOnDisk site) throws Exception {
        var envelope = new Envelope(CipherFormat.CTR, Encryption.S3, Envelope.KeyHolder.VAULT, "key:wrapped",
                "n".repeat(120_000));
        ObjectAttributes attributes = Envelope.replace(ObjectAttributes.NONE, Optional.of(envelope))
                .withSystem("parts-crc32", Optional.of("c".repeat(53_336)));
        var head = new ObjectHead(new ObjectKey("k"), 1, "etag-10000", attributes, List.of(),
                new StoragePolicyName("single"), Collections.nCopies(10_000, 5L << 20));
        site.node().rewrites().putStored(SiteOnDisk.context(), new ContainerName(BUCKET), head,
                WriteCondition.ALWAYS, new SiteOnDisk.Bytes(new byte[1]));
        return head;
    }

    private static void awaitObject(SiteOnDisk site, ObjectHead head) throws Exception {
        SiteOnDisk.await("the object",
                () -> site.node().directory().findContainer(new ContainerName(BUCKET)).isPresent()
                        && site.node().directory().findVersionById(ref(site), head.key(), VersionId.NULL)
                                .filter(found -> found.head().equals(head)).isPresent());
    }
}
