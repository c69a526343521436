package io.spillway.replication;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

    private void pairWithLevel23() throws Exception {
        b.close();
        Path directory = Files.createDirectories(folder.resolve("older/directory"));
        try (NamespaceRestore level23 = NamespaceRestore.open(directory.resolve("directory.db"))) {
            level23.commit(0);
        }
        b = site("older");
        a.create(BUCKET);
        a.put(BUCKET, "plain", text("plain"));
        a.pairWith(b, "*");
        SiteOnDisk.awaitEqual(a, b, BUCKET);
    }

    @Test
    void aLifecycleRuleThatNamesATargetWaitsForASiteOfTheOlderLevel() throws Exception {
        pairWithLevel23();
        a.node().directory().propose(new FileCommand.SetLifecycle(ref(a), Optional.of(new StoredLifecycle("""
                <LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Filter/>
                <Transition><Days>1</Days><StorageClass>cold</StorageClass></Transition></Rule></LifecycleConfiguration>
                """, SmallObjects.STAY))));

        SiteOnDisk.await("the reason", () -> a.pair().status().toString().contains("spillway cluster upgrade finish"));
        assertThat(b.store().lifecycle(SiteOnDisk.context(), new ContainerName(BUCKET))).isEmpty();
    }

    @Test
    void aBucketWithDocumentsWaitsForASiteOfTheOlderLevel() throws Exception {
        pairWithLevel23();
        a.node().directory().documents().setDocument(ref(a), "cors", Optional.of("<one/>"));
        SiteOnDisk.await("the reason", () -> a.pair().status().toString().contains("spillway cluster upgrade finish"));

        assertThat(b.node().directory().propose(new NamespaceCommand.RaiseLevel(24))).isInstanceOf(Outcome.Done.class);
        awaitDocumentsAtB(Map.of("cors", "<one/>"));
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

    @Test
    void authenticatedCiphertextWaitsForLevel25AndArrivesWithItsTags() throws Exception {
        pairWithLevel23();
        b.node().directory().propose(new NamespaceCommand.RaiseLevel(24)).applied();
        for (int size : List.of(100, 20_000, 1 << 20)) {
            a.put(BUCKET, SiteOnDisk.ENCRYPTED + size, new byte[size]);
        }
        SiteOnDisk.await("the reason",
                () -> a.pair().status().toString().contains("level 25, and the other site has level 24"));
        assertThat(holds(b, SiteOnDisk.ENCRYPTED + 100)).isFalse();
        b.node().directory().propose(new NamespaceCommand.RaiseLevel(25)).applied();
        SiteOnDisk.awaitEqual(a, b, BUCKET);
    }

    @Test
    void aPolicyWithANewConditionKeyNeedsLevel25() throws Exception {
        pairWithLevel23();
        b.node().directory().propose(new NamespaceCommand.RaiseLevel(24)).applied();
        String policy = """
                {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "*", "Condition": {"Null": {"aws:TagKeys": "false"}}}}""";
        assertThatThrownBy(() -> b.node().directory().documents().setDocument(ref(b), "policy", Optional.of(policy)))
                .hasMessageContaining("level 25");
        assertThatThrownBy(() -> b.identities().write(SiteOnDisk.ACCOUNT, "", Map.of("p", policy)))
                .hasMessageContaining("level 25");
        a.node().directory().documents().setDocument(ref(a), "policy", Optional.of(policy));
        SiteOnDisk.await("the reason",
                () -> a.pair().status().toString().contains("level 25, and the other site has level 24"));
    }

    @Test
    void aRenameWaitsForASiteOfTheOlderLevel() throws Exception {
        pairWithLevel23();
        a.rename(BUCKET, "plain", "renamed");
        SiteOnDisk.await("the reason", () -> a.pair().status().toString().contains("spillway cluster upgrade finish"));
        assertThat(holds(b, "plain")).isTrue();
        assertThat(b.node().directory().propose(new NamespaceCommand.RaiseLevel(24))).isInstanceOf(Outcome.Done.class);
        SiteOnDisk.awaitEqual(a, b, BUCKET);
    }

    @Test
    void aFunctionRaisesAnAlarmUntilTheStandbyIsUpgraded() throws Exception {
        pairWithLevel23();
        a.functions().write(SiteOnDisk.ACCOUNT, Map.of("current/redact", "{}"));
        SiteOnDisk.await("the alarm", () -> a.alarms().toString().contains("runs no functions"));

        assertThat(b.node().directory().propose(new NamespaceCommand.RaiseLevel(24))).isInstanceOf(Outcome.Done.class);
        SiteOnDisk.await("the function", () -> b.functions().find("default/current/redact").isPresent());
        SiteOnDisk.await("the end of the alarm", () -> !a.alarms().toString().contains("runs no functions"));
    }
}
