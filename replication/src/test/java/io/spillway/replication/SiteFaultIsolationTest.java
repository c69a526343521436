package io.spillway.replication;

import java.nio.file.Files;
import java.security.SecureRandom;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.namespace.IdentityRows;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A damaged row, a missing key or a refused request affects nothing else. */
@Tag("faults")
class SiteFaultIsolationTest extends TwoSites {
    private static final ContainerName NAME = new ContainerName(BUCKET);
    private static final AccountName ONE = new AccountName("one");
    private static final AccountName TWO = new AccountName("two");
    private static final PutRequest TYPED = new PutRequest(NAME, new ObjectKey("typed"),
            new ObjectAttributes(Map.of("content-type", "text/plain"), Map.of()), Set.of(), Optional.empty(),
            WriteCondition.ALWAYS);

    @Test
    void damagedIamAtThePrimaryNeitherStopsReplicationNorErasesTheCopy() throws Exception {
        replicateAfterIamDamageAt(a);
        assertThat(identities(a).intactDocuments(ONE)).isEmpty();
    }

    @Test
    void aDamagedIamDocumentAtTheStandbyIsReplaced() throws Exception {
        replicateAfterIamDamageAt(b);
    }

    private void replicateAfterIamDamageAt(SiteOnDisk site) throws Exception {
        var documents = Map.of("user", "erin");
        identities(a).write(ONE, IdentityRows.NEW_ACCOUNT, documents);
        a.pairWith(b, "*");
        SiteOnDisk.await("the user", () -> identities(b).documents(ONE).equals(documents));
        damage(site, "directory.db", "UPDATE setting SET crc=crc+1 WHERE name='iam/document/one/user'");

        identities(a).write(TWO, IdentityRows.NEW_ACCOUNT, documents);
        a.create(BUCKET);
        a.put(BUCKET, "k", text("k"));
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        assertThat(identities(b).documents(ONE)).isEqualTo(documents);
        assertThat(identities(b).documents(TWO)).isEqualTo(documents);
    }

    @Test
    void aVersionWithDamagedAttributesIsStillListed() throws Exception {
        a.create(BUCKET);
        a.store().put(context(), TYPED, new SiteOnDisk.Bytes(text("k")));
        damage(a, ref(a).value() + ".db", "DELETE FROM attributes");
        assertThat(versions(a)).hasSize(1);
    }

    @Test
    void aBucketThatDivergentWritesKeepAlsoKeepsItsUploads() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("k"));
        a.pairWith(b, "*");
        SiteOnDisk.awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.put(BUCKET, "divergent", text("divergent"));
        b.pair().promote(true, List.of());
        b.delete(BUCKET, "k", Optional.empty());
        b.fail(SiteOnDisk.Fault.NONE);
        SiteOnDisk.await("the rejoin", () -> versions(a).isEmpty() && !behind(a).isEmpty());
        a.pair().promote(false, List.of());
        var upload = new UploadRef(NAME, TYPED.key(),
                a.store().createUpload(context(), TYPED, Checksum.Kind.COMPOSITE));

        assertThatThrownBy(() -> a.store().deleteContainer(context(), NAME))
                .isInstanceOf(ObjectStoreException.ContainerNotEmpty.class);
        assertThat(a.store().listParts(context(), upload, 0, 1).parts()).isEmpty();
    }

    @Test
    void aVersionWithoutItsKeyStaysLateAfterAFailover() throws Exception {
        a.create(BUCKET);
        var envelope = new Envelope(CipherFormat.CTR, Encryption.S3, Envelope.KeyHolder.BUILT_IN, "lost:wrapped",
                "n".repeat(12));
        a.node().rewrites().putStored(context(), NAME, new ObjectHead(new ObjectKey("k"), 1, "etag",
                Envelope.replace(ObjectAttributes.NONE, Optional.of(envelope)), List.of(),
                new StoragePolicyName("single"), List.of()),
                WriteCondition.ALWAYS, new SiteOnDisk.Bytes(new byte[1]));
        pairUnordered();
        SiteOnDisk.await("the late object", () -> late(a).contains("k"));
        b.cutOff();
        b.pair().promote(true, List.of());
        b.fail(SiteOnDisk.Fault.NONE);
        // Each takes a turn of replication, so the first turn's backfill has ended.
        for (String key : List.of("first", "second", "third")) {
            b.put(BUCKET, key, text(key));
            SiteOnDisk.await(key, () -> holds(a, key));
        }
        assertThat(b.node().directory().stream().replicationState(ref(b)).late()).isEqualTo(1);
        assertThat(versions(a)).hasSize(4);
    }

    @Test
    void settingsTooLargeForTheStandbyNameTheRemedy() throws Exception {
        a.create(BUCKET);
        a.node().directory().documents().setDocument(ref(a), "cors", Optional.of("x".repeat(65_000)));
        a.node().directory().propose(new FileCommand.SetLifecycle(ref(a), Optional.of(new StoredLifecycle("""
                <LifecycleConfiguration>%s<Rule><ID>r</ID><Status>Enabled</Status><Filter/>
                <Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>
                """.formatted(" ".repeat(220_000)), SmallObjects.STAY))));
        a.put(BUCKET, "k", text("k"));
        a.pairWith(b, "*");
        SiteOnDisk.await("the remedy", () -> a.pair().status().toString().contains("profile=normal"));

        a.node().directory().documents().setDocument(ref(a), "cors", Optional.empty());
        SiteOnDisk.awaitEqual(a, b, BUCKET);
    }

    private static ContainerRef ref(SiteOnDisk site) {
        return site.node().directory().findContainer(NAME).orElseThrow().ref();
    }

    private static SealedIdentities identities(SiteOnDisk site) throws Exception {
        return new SealedIdentities(site.node().directory(),
                MasterKey.load(site.folder().resolve("master.key"), false, MasterKeySource.LOCAL, new SecureRandom()));
    }

    private static void damage(SiteOnDisk site, String file, String sql) throws Exception {
        site.stop();
        try (var files = Files.find(site.folder(), 6, (path, _) -> path.endsWith(file));
                var connection = DriverManager.getConnection("jdbc:sqlite:" + files.findAny().orElseThrow());
                var statement = connection.createStatement()) {
            assertThat(statement.executeUpdate(sql)).isEqualTo(1);
        }
        site.open();
    }
}
