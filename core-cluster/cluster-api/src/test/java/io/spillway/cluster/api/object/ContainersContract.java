package io.spillway.cluster.api.object;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Containers.ContainerStat;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** {@link Containers}. */
public interface ContainersContract extends StoreFixture {
    @Test
    default void aNewContainerIsKnownByNameOwnerTimeAndPolicy() throws Exception {
        Tenant tenant = tenant();
        ContainerName name = Tenant.freshName();
        Instant before = Instant.now().minusSeconds(60);

        store().createContainer(tenant.context(), name, Optional.of(otherPolicy()));

        ContainerStat stat = store().statContainer(tenant.context(), name);
        assertThat(stat.name()).isEqualTo(name);
        assertThat(Tenant.contextOf(stat.account()).principal()).isEqualTo(tenant.context().principal());
        assertThat(stat.created()).isAfter(before).isBefore(Instant.now().plusSeconds(60));
        assertThat(stat.storagePolicy()).contains(otherPolicy());
    }

    @Test
    default void aContainerThatNamesNoPolicyHasNone() throws Exception {
        Tenant tenant = tenant();

        assertThat(store().statContainer(tenant.context(), tenant.container()).storagePolicy()).isEmpty();
    }

    @Test
    default void aContainerWithAnUnknownPolicyIsRefusedAndNotMade() throws Exception {
        Tenant tenant = tenant();
        ContainerName name = Tenant.freshName();

        assertThatExceptionOfType(ObjectStoreException.UnknownStoragePolicy.class)
                .isThrownBy(() -> store().createContainer(tenant.context(), name,
                        Optional.of(new StoragePolicyName("no-such-policy"))))
                .withMessageContaining("no-such-policy");
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class)
                .isThrownBy(() -> store().statContainer(tenant.context(), name));
    }

    @Test
    default void aNameOfOnesOwnIsTaken() throws Exception {
        Tenant tenant = tenant();
        tenant.put("kept", "body");

        assertThatExceptionOfType(ObjectStoreException.ContainerExists.class)
                .isThrownBy(
                        () -> store().createContainer(tenant.context(), tenant.container(), Optional.of(otherPolicy())))
                .satisfies(e -> assertThat(e.byCaller()).isTrue());
        assertThat(tenant.read("kept")).isEqualTo(Tenant.text("body"));
        assertThat(store().statContainer(tenant.context(), tenant.container()).storagePolicy()).isEmpty();
    }

    @Test
    default void aNameOfAnotherAccountIsTaken() throws Exception {
        Tenant owner = tenant();
        Tenant other = tenant();

        assertThatExceptionOfType(ObjectStoreException.ContainerExists.class)
                .isThrownBy(() -> store().createContainer(other.context(), owner.container(), Optional.empty()))
                .satisfies(e -> assertThat(e.byCaller()).isFalse());
    }

    @Test
    default void containersAreListedByNameAndOnlyThoseOfTheCaller() throws Exception {
        Tenant tenant = tenant();
        tenant();
        ContainerName last = new ContainerName("zz-" + Tenant.freshName());
        ContainerName first = new ContainerName("aa-" + Tenant.freshName());
        store().createContainer(tenant.context(), last, Optional.of(otherPolicy()));
        store().createContainer(tenant.context(), first, Optional.empty());

        List<ContainerStat> listed = store().listContainers(tenant.context());

        assertThat(listed).extracting(ContainerStat::name).containsExactly(first, tenant.container(), last);
        assertThat(listed).last().isEqualTo(store().statContainer(tenant.context(), last));
    }

    @Test
    default void aContainerThatIsGoneIsNoWhere() throws Exception {
        Tenant tenant = tenant();

        store().deleteContainer(tenant.context(), tenant.container());

        assertThat(store().listContainers(tenant.context())).isEmpty();
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class)
                .isThrownBy(() -> store().statContainer(tenant.context(), tenant.container()));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class)
                .isThrownBy(() -> store().deleteContainer(tenant.context(), tenant.container()));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class)
                .isThrownBy(() -> tenant.put("key", "body"));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class).isThrownBy(() -> tenant.stat("key"));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class).isThrownBy(() -> tenant.read("key"));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class)
                .isThrownBy(() -> tenant.list("", "", "", 1));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class).isThrownBy(() -> tenant.delete("key"));
        assertThatExceptionOfType(ObjectStoreException.NoSuchContainer.class)
                .isThrownBy(() -> tenant.createUpload("key"));
    }

    @Test
    default void aContainerWithAnObjectStays() throws Exception {
        Tenant tenant = tenant();
        tenant.put("key", "body");

        assertThatExceptionOfType(ObjectStoreException.ContainerNotEmpty.class)
                .isThrownBy(() -> store().deleteContainer(tenant.context(), tenant.container()));
        assertThat(tenant.read("key")).isEqualTo(Tenant.text("body"));

        tenant.delete("key");
        store().deleteContainer(tenant.context(), tenant.container());
    }

    @Test
    default void uploadsEndWithTheirContainerButSurviveARefusedDeletion() throws Exception {
        Tenant tenant = tenant();
        MultipartUploads.UploadRef upload = tenant.createUpload("key");
        tenant.put("other", "body");

        assertThatExceptionOfType(ObjectStoreException.ContainerNotEmpty.class)
                .isThrownBy(() -> store().deleteContainer(tenant.context(), tenant.container()));
        assertThat(store().listParts(tenant.context(), upload, 0, 1).parts()).isEmpty();

        tenant.delete("other");
        store().deleteContainer(tenant.context(), tenant.container());
    }

    @Test
    default void aContainerMadeAgainIsAnotherOneAndMayHaveAnotherOwner() throws Exception {
        Tenant first = tenant();
        first.put("key", "of the first");
        MultipartUploads.UploadRef upload = first.createUpload("key");
        store().abortUpload(first.context(), upload);
        first.delete("key");
        store().deleteContainer(first.context(), first.container());
        Tenant second = tenant().in(first.container());

        store().createContainer(second.context(), second.container(), Optional.empty());

        assertThat(second.keys()).isEmpty();
        assertThatExceptionOfType(ObjectStoreException.NoSuchKey.class).isThrownBy(() -> second.read("key"));
        second.put("key", "of the second");
        assertThat(second.read("key")).isEqualTo(Tenant.text("of the second"));
        assertThatExceptionOfType(ObjectStoreException.AccessDenied.class).isThrownBy(() -> first.read("key"));
    }

    @Test
    default void aContainerHasItsLatestLifecycleOrNone() throws Exception {
        Tenant tenant = tenant();
        assertThat(store().lifecycle(tenant.context(), tenant.container())).isEmpty();
        for (SmallObjects small : SmallObjects.values()) {
            var lifecycle = new StoredLifecycle("<é/>" + small, small);
            store().setLifecycle(tenant.context(), tenant.container(), Optional.of(lifecycle));

            assertThat(store().lifecycle(tenant.context(), tenant.container())).get()
                    .usingRecursiveComparison().ignoringFields("change").isEqualTo(lifecycle);
        }
        store().setLifecycle(tenant.context(), tenant.container(), Optional.empty());
        assertThat(store().lifecycle(tenant.context(), tenant.container())).isEmpty();
    }

    @Test
    default void aCurrentObjectTellsWhenALifecycleRuleExpiresIt() throws Exception {
        Tenant tenant = tenant();
        store().setVersioning(tenant.context(), tenant.container(), Versioning.ENABLED);
        assertThat(tenant.put("logs/a", "1").expires()).isEmpty();
        MultipartUploads.UploadRef upload = tenant.createUpload("logs/b");
        assertThat(store().deadline(tenant.context(), upload)).isEmpty();
        store().setLifecycle(tenant.context(), tenant.container(), Optional.of(new StoredLifecycle(
                """
                        <LifecycleConfiguration><Rule><ID>old</ID><Filter><Prefix>logs/</Prefix></Filter><Status>Enabled</Status>
                        <Expiration><Days>3</Days></Expiration><AbortIncompleteMultipartUpload><DaysAfterInitiation>2\
                        </DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule></LifecycleConfiguration>""",
                SmallObjects.STAY)));

        ObjectStat first = tenant.stat("logs/a");
        assertThat(first.expires()).get().satisfies(due -> {
            assertThat(due.rule()).isEqualTo("old");
            assertThat(due.at()).isAfterOrEqualTo(first.modified().plus(Duration.ofDays(3)))
                    .isBefore(first.modified().plus(Duration.ofDays(4)))
                    .isEqualTo(due.at().truncatedTo(ChronoUnit.DAYS));
        });
        assertThat(store().deadline(tenant.context(), upload).orElseThrow().rule()).isEqualTo("old");
        assertThat(tenant.put("logs/a", "2").expires()).isPresent();
        try (ObjectContent content = store().get(tenant.context(), tenant.ref("logs/a"))) {
            assertThat(content.stat().expires()).isPresent();
        }
        assertThat(store().stat(tenant.context(), tenant.ref("logs/a").atVersion(first.version())).expires())
                .as("of an old version").isEmpty();
        assertThat(tenant.put("other", "3").expires()).isEmpty();
        MultipartUploads.CompletedPart part = tenant.putPart(upload, 1, Tenant.text("4"));
        assertThat(store().completeUpload(tenant.context(), upload, Completion.of(part)).expires()).isPresent();
        assertThat(store().copy(tenant.context(),
                new CopyRequest(tenant.ref("other"), tenant.container(), new ObjectKey(
                        "logs/c"), Optional.empty(), Set.of(), Optional.empty(), WriteCondition.ALWAYS))
                .expires()).isPresent();

        store().setLifecycle(tenant.context(), tenant.container(), Optional.empty());
        assertThat(tenant.stat("logs/a").expires()).isEmpty();
    }
}
