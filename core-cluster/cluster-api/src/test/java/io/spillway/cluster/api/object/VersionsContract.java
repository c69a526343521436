package io.spillway.cluster.api.object;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.Deletion;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext.Principal;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Containers that keep what is overwritten and deleted. */
public interface VersionsContract extends StoreFixture {
    private Tenant versioned() throws ObjectStoreException {
        Tenant tenant = tenant();
        set(tenant, Versioning.ENABLED);
        return tenant;
    }

    private void set(Tenant tenant, Versioning versioning) throws ObjectStoreException {
        store().setVersioning(tenant.context(), tenant.container(), versioning);
        assertThat(store().versioning(tenant.context(), tenant.container())).isEqualTo(versioning);
    }

    private static VersionId id(ObjectStat stat) {
        return stat.publicId().orElseThrow();
    }

    private Deletion delete(Tenant tenant, String key) throws ObjectStoreException {
        return store().delete(tenant.context(), tenant.ref(key), WriteCondition.ALWAYS);
    }

    private Deletion delete(Tenant tenant, String key, VersionId version) throws ObjectStoreException {
        return store().delete(tenant.context(), tenant.ref(key).atVersion(version), WriteCondition.ALWAYS);
    }

    private String read(Tenant tenant, String key, VersionId version) throws ObjectStoreException, IOException {
        try (ObjectContent content = store().get(tenant.context(), tenant.ref(key).atVersion(version))) {
            return new String(Tenant.drain(content, 1000), StandardCharsets.UTF_8);
        }
    }

    /** All of a container as {@code key id}, a marker with a minus before it, the latest of its key with a star behind. */
    private List<String> all(Tenant tenant, String prefix, String delimiter, int limit) throws ObjectStoreException {
        List<String> all = new ArrayList<>();
        Optional<String> key = Optional.of("");
        OptionalLong position = OptionalLong.empty();
        Optional<VersionId> version = Optional.empty();
        while (key.isPresent()) {
            VersionListing page = store().listVersions(tenant.context(), tenant.container(),
                    new VersionListRequest(prefix, delimiter, key.get(), version, position, limit));
            assertThat(page.entries().size() + page.prefixes().size()).isLessThanOrEqualTo(limit);
            page.entries().forEach(entry -> all.add((entry instanceof VersionListing.Marker ? "-" : "") + entry.key()
                    + " " + entry.id() + (entry.latest() ? "*" : "")));
            all.addAll(page.prefixes());
            key = page.nextKey();
            version = page.nextVersion();
            position = page.nextPosition();
        }
        return all;
    }

    private List<String> all(Tenant tenant) throws ObjectStoreException {
        return all(tenant, "", "", 1000);
    }

    @Test
    default void aContainerWithoutVersionsNamesNone() throws Exception {
        Tenant tenant = tenant();

        assertThat(store().versioning(tenant.context(), tenant.container())).isEqualTo(Versioning.OFF);
        assertThat(tenant.put("a", "one").publicId()).isEmpty();
        assertThat(tenant.stat("a").publicId()).isEmpty();
        assertThat(all(tenant)).containsExactly("a null*");
        assertThat(read(tenant, "a", VersionId.NULL)).isEqualTo("one");
        assertThat(delete(tenant, "a")).isEqualTo(new Deletion(Optional.empty(), false));
        assertThat(all(tenant)).isEmpty();
    }

    @Test
    default void anOverwriteKeepsTheVersionBefore() throws Exception {
        Tenant tenant = versioned();
        VersionId one = id(tenant.put("a", "one"));
        VersionId two = id(tenant.put("a", "two"));

        assertThat(tenant.read("a")).isEqualTo(Tenant.text("two"));
        assertThat(tenant.stat("a").publicId()).contains(two);
        assertThat(read(tenant, "a", one)).isEqualTo("one");
        assertThat(read(tenant, "a", two)).isEqualTo("two");
        assertThat(store().stat(tenant.context(), tenant.ref("a").atVersion(one)).publicId()).contains(one);
        assertThat(all(tenant)).containsExactly("a " + two + "*", "a " + one);
        assertThat(tenant.keys()).containsExactly("a");
        assertThatExceptionOfType(ObjectStoreException.NoSuchVersion.class)
                .isThrownBy(() -> read(tenant, "b", one));
        assertThatExceptionOfType(ObjectStoreException.NoSuchVersion.class)
                .isThrownBy(() -> read(tenant, "a", VersionId.NULL));
    }

    @Test
    default void aDeleteLeavesAMarkerAndItsRemovalBringsTheObjectBack() throws Exception {
        Tenant tenant = versioned();
        VersionId one = id(tenant.put("a", "one"));
        Deletion deletion = delete(tenant, "a");
        VersionId marker = deletion.publicId().orElseThrow();

        assertThat(deletion.marker()).isTrue();
        assertThat(tenant.keys()).isEmpty();
        assertThat(all(tenant)).containsExactly("-a " + marker + "*", "a " + one);
        var gone = catchThrowableOfType(ObjectStoreException.NoSuchKey.class, () -> tenant.read("a"));
        assertThat(gone.marker().orElseThrow().id()).isEqualTo(marker);
        assertThat(tenant.context().principal()).isInstanceOfSatisfying(Principal.AccountPrincipal.class,
                client -> assertThat(gone.marker().orElseThrow().by()).isEqualTo(client.accessKeyId()));
        assertThatExceptionOfType(ObjectStoreException.IsDeleteMarker.class)
                .isThrownBy(() -> read(tenant, "a", marker));
        assertThatExceptionOfType(ObjectStoreException.IsDeleteMarker.class)
                .isThrownBy(() -> store().setTags(tenant.context(), tenant.ref("a").atVersion(marker), Tags.NONE));
        assertThat(read(tenant, "a", one)).isEqualTo("one");

        assertThat(delete(tenant, "a", marker)).isEqualTo(new Deletion(Optional.of(marker), true));
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("one"));
        assertThat(tenant.keys()).containsExactly("a");
        assertThat(all(tenant)).containsExactly("a " + one + "*");
    }

    @Test
    default void aVersionThatIsRemovedByItsIdIsGoneForGood() throws Exception {
        Tenant tenant = versioned();
        VersionId one = id(tenant.put("a", "one"));
        VersionId two = id(tenant.put("a", "two"));
        VersionId three = id(tenant.put("a", "three"));

        assertThat(delete(tenant, "a", two)).isEqualTo(new Deletion(Optional.of(two), false));
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("three"));
        delete(tenant, "a", three);
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("one"));
        delete(tenant, "a", three);
        assertThat(all(tenant)).containsExactly("a " + one + "*");
        delete(tenant, "a", one);
        assertThat(all(tenant)).isEmpty();
        assertThatExceptionOfType(ObjectStoreException.NoSuchKey.class).isThrownBy(() -> tenant.read("a"));
    }

    @Test
    default void aMarkerOfAnAbsentKeyStandsAloneAndKeepsTheContainer() throws Exception {
        Tenant tenant = versioned();
        VersionId first = delete(tenant, "a").publicId().orElseThrow();
        VersionId second = delete(tenant, "a").publicId().orElseThrow();

        assertThat(all(tenant)).containsExactly("-a " + second + "*", "-a " + first);
        delete(tenant, "a", first);
        assertThatExceptionOfType(ObjectStoreException.ContainerNotEmpty.class)
                .isThrownBy(() -> store().deleteContainer(tenant.context(), tenant.container()));
        delete(tenant, "a", second);
        store().deleteContainer(tenant.context(), tenant.container());
    }

    @Test
    default void aDeleteThatReliesOnVersioningIsRefusedWhileItIsSuspended() throws Exception {
        Tenant tenant = tenant();
        var ifVersioned = new WriteCondition.IfVersioned(new WriteCondition.IfMatch(tenant.put("a", "old").etag()));
        set(tenant, Versioning.ENABLED);
        set(tenant, Versioning.SUSPENDED);
        assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
                .isThrownBy(() -> store().delete(tenant.context(), tenant.ref("a"), ifVersioned));

        set(tenant, Versioning.ENABLED);
        assertThat(store().delete(tenant.context(), tenant.ref("a"), ifVersioned).marker()).isTrue();
        assertThat(read(tenant, "a", VersionId.NULL)).isEqualTo("old");
    }

    @Test
    default void whileSuspendedWritesAndDeletesReplaceTheNullVersionAlone() throws Exception {
        Tenant tenant = tenant();
        tenant.put("a", "before");
        set(tenant, Versioning.ENABLED);
        assertThat(tenant.stat("a").publicId()).contains(VersionId.NULL);
        VersionId kept = id(tenant.put("a", "kept"));
        assertThat(all(tenant)).containsExactly("a " + kept + "*", "a null");
        assertThat(read(tenant, "a", VersionId.NULL)).isEqualTo("before");

        set(tenant, Versioning.SUSPENDED);
        assertThat(tenant.put("a", "one").publicId()).contains(VersionId.NULL);
        assertThat(all(tenant)).containsExactly("a null*", "a " + kept);
        tenant.put("a", "two");
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("two"));
        assertThat(all(tenant)).containsExactly("a null*", "a " + kept);

        assertThat(delete(tenant, "a")).isEqualTo(new Deletion(Optional.of(VersionId.NULL), true));
        assertThat(delete(tenant, "a")).isEqualTo(new Deletion(Optional.of(VersionId.NULL), true));
        assertThat(all(tenant)).containsExactly("-a null*", "a " + kept);
        set(tenant, Versioning.ENABLED);
        VersionId last = id(tenant.put("a", "last"));
        assertThat(all(tenant)).containsExactly("a " + last + "*", "-a null", "a " + kept);

        set(tenant, Versioning.SUSPENDED);
        tenant.put("a", "null again");
        assertThat(all(tenant)).containsExactly("a null*", "a " + last, "a " + kept);
        delete(tenant, "a", VersionId.NULL);
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("last"));
        assertThat(delete(tenant, "a", VersionId.NULL)).isEqualTo(new Deletion(Optional.of(VersionId.NULL), false));
        assertThat(all(tenant)).containsExactly("a " + last + "*", "a " + kept);
    }

    /** A body that sees another write of its key come and go before it ends. */
    final class SlowSource implements ObjectSource {
        private final ObjectSource body = BytesSource.of(Tenant.text("slow"));
        private final Tenant tenant;
        private boolean overtaken;

        SlowSource(Tenant tenant) {
            this.tenant = tenant;
        }

        @Override
        public OptionalLong length() {
            return body.length();
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            int count = body.read(target);
            if (count < 0 && !overtaken) {
                overtaken = true;
                try {
                    tenant.put("a", "fast");
                } catch (ObjectStoreException e) {
                    throw new IOException(e);
                }
            }
            return count;
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return body.expectedChecksums();
        }
    }

    @Test
    default void theVersionCommittedLastIsCurrentWhereverItsWriteBegan() throws Exception {
        Tenant tenant = versioned();

        VersionId slow = id(store().put(tenant.context(), tenant.request("a"), new SlowSource(tenant)));

        assertThat(tenant.read("a")).isEqualTo(Tenant.text("slow"));
        assertThat(all(tenant)).hasSize(2).first().isEqualTo("a " + slow + "*");
    }

    @Test
    default void conditionsLookAtTheCurrentVersionAlone() throws Exception {
        Tenant tenant = versioned();
        ObjectStat one = tenant.put("a", "one");
        tenant.put("a", "two");

        assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class).isThrownBy(
                () -> tenant.put(tenant.request("a", new WriteCondition.IfMatch(one.etag())), Tenant.text("three")));
        assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
                .isThrownBy(() -> tenant.put(tenant.request("a", WriteCondition.IF_ABSENT), Tenant.text("three")));
        delete(tenant, "a");
        tenant.put(tenant.request("a", WriteCondition.IF_ABSENT), Tenant.text("three"));
        assertThat(all(tenant)).hasSize(4);
    }

    @Test
    default void aDeleteIfVersionSparesALaterUploadOfTheSameBytes() throws Exception {
        Tenant tenant = versioned();
        tenant.put("a", "older");
        for (Versioning versioning : List.of(Versioning.ENABLED, Versioning.SUSPENDED)) {
            set(tenant, versioning);
            WriteCondition first = new WriteCondition.IfVersion(tenant.put("a", "same").version());
            WriteCondition second = new WriteCondition.IfVersion(tenant.put("a", "same").version());

            assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
                    .isThrownBy(() -> store().delete(tenant.context(), tenant.ref("a"), first));
            store().delete(tenant.context(), tenant.ref("a"), second);
            assertThat(tenant.keys()).isEmpty();
        }
    }

    @Test
    default void aRemovalOfAVersionAsksForTheTagOfThatOne() throws Exception {
        Tenant tenant = versioned();
        ObjectStat one = tenant.put("a", "one");
        ObjectStat two = tenant.put("a", "two");

        assertThatExceptionOfType(ObjectStoreException.PreconditionFailed.class)
                .isThrownBy(() -> store().delete(tenant.context(), tenant.ref("a").atVersion(id(one)),
                        new WriteCondition.IfMatch(two.etag())));
        store().delete(tenant.context(), tenant.ref("a").atVersion(id(one)), new WriteCondition.IfMatch(one.etag()));
        assertThat(all(tenant)).containsExactly("a " + id(two) + "*");
    }

    /** So Amazon tells people to bring back what they have deleted. */
    @Test
    default void aDeletedObjectComesBackAsACopyOfItsLastVersion() throws Exception {
        Tenant tenant = versioned();
        VersionId one = id(tenant.put("a", "one"));
        delete(tenant, "a");

        store().copy(tenant.context(), copy(tenant, tenant.ref("a").atVersion(one), Optional.empty()));

        assertThat(tenant.read("a")).isEqualTo(Tenant.text("one"));
        assertThat(all(tenant)).hasSize(3);
    }

    @Test
    default void aCompletionIsRepeatedAfterTheNextVersionToo() throws Exception {
        Tenant tenant = versioned();
        var upload = tenant.createUpload("a");
        var part = tenant.putPart(upload, 1, Tenant.text("one"));
        VersionId one = id(tenant.complete(upload, part));
        tenant.put("a", "two");

        assertThat(id(tenant.complete(upload, part))).isEqualTo(one);
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("two"));
    }

    @Test
    default void aCopyOntoItselfMakesAVersionToo() throws Exception {
        Tenant tenant = versioned();
        VersionId one = id(tenant.put("a", "one"));
        VersionId two = id(tenant.put("a", "two"));
        ObjectAttributes plain = new ObjectAttributes(Map.of("content-type", "text/plain"), Map.of());

        ObjectStat changed = store().copy(tenant.context(), copy(tenant, tenant.ref("a"), Optional.of(plain)));
        assertThat(tenant.stat("a").attributes()).isEqualTo(plain);
        assertThat(store().stat(tenant.context(), tenant.ref("a").atVersion(two)).attributes())
                .isEqualTo(ObjectAttributes.NONE);
        ObjectStat restored = store().copy(tenant.context(),
                copy(tenant, tenant.ref("a").atVersion(one), Optional.empty()));

        assertThat(tenant.read("a")).isEqualTo(Tenant.text("one"));
        assertThat(all(tenant)).containsExactly("a " + id(restored) + "*", "a " + id(changed), "a " + two, "a " + one);
        set(tenant, Versioning.SUSPENDED);
        store().copy(tenant.context(), copy(tenant, tenant.ref("a"), Optional.of(plain)));
        store().copy(tenant.context(), copy(tenant, tenant.ref("a"), Optional.of(plain)));
        assertThat(all(tenant)).hasSize(5).first().isEqualTo("a null*");
    }

    private static CopyRequest copy(Tenant tenant, ObjectRef source, Optional<ObjectAttributes> attributes) {
        return new CopyRequest(source, tenant.container(), new ObjectKey("a"), attributes, Set.of(), Optional.empty(),
                WriteCondition.ALWAYS);
    }

    @Test
    default void eachVersionHasItsOwnTagsAndAnUploadMakesOne() throws Exception {
        Tenant tenant = versioned();
        VersionId one = id(tenant.put("a", "one"));
        var upload = tenant.createUpload("a");
        VersionId two = id(tenant.complete(upload, tenant.putPart(upload, 1, Tenant.text("two"))));
        Tags tags = new Tags(Map.of("project", "apollo"));

        store().setTags(tenant.context(), tenant.ref("a").atVersion(one), tags);

        assertThat(store().stat(tenant.context(), tenant.ref("a").atVersion(one)).tags()).isEqualTo(tags);
        assertThat(tenant.stat("a").tags()).isEqualTo(Tags.NONE);
        assertThat(all(tenant)).containsExactly("a " + two + "*", "a " + one);
    }

    @Test
    default void pagesOfAnySizeMakeTheSameList() throws Exception {
        Tenant tenant = tenant();
        Random random = new Random(15);
        List<String> keys = List.of("a", "a/1", "a/2", "b", "b/1/x", "b/2", "c");
        for (int step = 0; step < 60; step++) {
            if (step % 15 == 5) {
                set(tenant, random.nextBoolean() ? Versioning.ENABLED : Versioning.SUSPENDED);
            }
            String key = keys.get(random.nextInt(keys.size()));
            if (random.nextInt(4) == 0) {
                delete(tenant, key);
            } else {
                tenant.put(key, "body " + step);
            }
        }

        List<String> whole = all(tenant);
        assertThat(whole.stream().filter(entry -> entry.endsWith("*") && !entry.startsWith("-"))
                .map(entry -> entry.substring(0, entry.indexOf(' '))).toList()).isEqualTo(tenant.keys());
        for (int limit : List.of(1, 2, 3, 5, 7)) {
            assertThat(all(tenant, "", "", limit)).isEqualTo(whole);
            assertThat(all(tenant, "b", "", limit))
                    .isEqualTo(whole.stream().filter(entry -> entry.matches("-?b.*")).toList());
            assertThat(all(tenant, "", "/", limit)).filteredOn(entry -> !entry.contains(" "))
                    .containsExactly("a/", "b/");
            assertThat(all(tenant, "", "/", limit)).filteredOn(entry -> entry.contains(" "))
                    .isEqualTo(whole.stream().filter(entry -> !entry.contains("/")).toList());
        }
    }

    @Test
    default void aContainerIsEmptiedPageByPage() throws Exception {
        Tenant tenant = versioned();
        for (int i = 0; i < 5; i++) {
            tenant.put("a", "a" + i);
            tenant.put("b", "b" + i);
        }
        delete(tenant, "b");

        Optional<String> key = Optional.of("");
        OptionalLong position = OptionalLong.empty();
        Optional<VersionId> version = Optional.empty();
        while (key.isPresent()) {
            VersionListing page = store().listVersions(tenant.context(), tenant.container(),
                    new VersionListRequest("", "", key.get(), version, position, 3));
            for (VersionListing.Entry entry : page.entries()) {
                delete(tenant, entry.key().value(), entry.id());
            }
            key = page.nextKey();
            version = page.nextVersion();
            position = page.nextPosition();
        }

        store().deleteContainer(tenant.context(), tenant.container());
    }

    @Test
    default void aListingGoesOnBehindAMarkerThatWasDeleted() throws Exception {
        for (int limit = 1; limit <= 4; limit++) {
            for (int keep : new int[]{0, 2}) {
                Tenant tenant = versioned();
                for (int i = 0; i < 8; i++) {
                    // The null version stands in the middle, where its id says nothing of its position.
                    set(tenant, i == 4 ? Versioning.SUSPENDED : Versioning.ENABLED);
                    tenant.put("k", "k" + i);
                }
                tenant.put("z", "z");
                List<String> before = all(tenant).stream().map(entry -> entry.replace("*", "")).toList();

                List<String> met = new ArrayList<>();
                VersionListing page = new VersionListing(List.of(), List.of(), Optional.of(""), Optional.empty());
                while (page.nextKey().isPresent()) {
                    page = store().listVersions(tenant.context(), tenant.container(), new VersionListRequest("", "",
                            page.nextKey().get(), page.nextVersion(), page.nextPosition(), limit));
                    for (VersionListing.Entry entry : page.entries()) {
                        met.add(entry.key() + " " + entry.id());
                        if (met.size() > keep) {
                            delete(tenant, entry.key().value(), entry.id());
                        }
                    }
                }

                assertThat(met).as("pages of %d, keeping %d", limit, keep).isEqualTo(before);
                assertThat(all(tenant)).hasSize(keep);
            }
        }
    }
}
