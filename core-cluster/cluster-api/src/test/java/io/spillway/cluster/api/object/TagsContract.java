package io.spillway.cluster.api.object;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.MultipartUploads.CompletedPart;
import io.spillway.cluster.api.object.MultipartUploads.Completion;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tags of objects and containers. */
public interface TagsContract extends StoreFixture {
    Tags APOLLO = new Tags(Map.of("project", "apollo", "été", "𝄞 &"));
    Tags GEMINI = new Tags(Map.of("project", "gemini", "empty", ""));

    private static PutRequest tagged(Tenant tenant, String key, Tags tags) {
        return new PutRequest(tenant.container(), new ObjectKey(key), ObjectAttributes.NONE, tags, Set.of(),
                Optional.empty(), WriteCondition.ALWAYS);
    }

    private static CopyRequest copy(Tenant tenant, String from, String to, Optional<ObjectAttributes> attributes,
            Optional<Tags> tags) {
        return new CopyRequest(tenant.ref(from), tenant.container(), new ObjectKey(to), attributes, tags, Set.of(),
                Optional.empty(), WriteCondition.ALWAYS);
    }

    @Test
    default void tagsChangeAndAllElseOfTheObjectStays() throws Exception {
        Tenant tenant = tenant();
        ObjectStat written = tenant.put(tagged(tenant, "a", APOLLO), Tenant.text("body"));
        assertThat(written.tags()).isEqualTo(APOLLO);
        assertThat(tenant.stat("a")).isEqualTo(written);

        store().setTags(tenant.context(), tenant.ref("a"), GEMINI);

        ObjectStat changed = tenant.stat("a");
        assertThat(changed.tags()).isEqualTo(GEMINI);
        assertThat(changed).usingRecursiveComparison().ignoringFields("tags").isEqualTo(written);
        assertThat(tenant.read("a")).isEqualTo(Tenant.text("body"));
        store().setTags(tenant.context(), written.ref(), Tags.NONE);
        assertThat(tenant.stat("a").tags()).isEqualTo(Tags.NONE);
    }

    @Test
    default void anOverwriteHasNoTagsOfTheObjectBefore() throws Exception {
        Tenant tenant = tenant();
        ObjectStat former = tenant.put(tagged(tenant, "a", APOLLO), Tenant.text("one"));
        tenant.put("a", Tenant.text("two"));

        assertThat(tenant.stat("a").tags()).isEqualTo(Tags.NONE);
        assertThatExceptionOfType(ObjectStoreException.NoSuchVersion.class)
                .isThrownBy(() -> store().setTags(tenant.context(), former.ref(), APOLLO));
        assertThatExceptionOfType(ObjectStoreException.NoSuchKey.class)
                .isThrownBy(() -> store().setTags(tenant.context(), tenant.ref("absent"), APOLLO));
    }

    @Test
    default void aCopyHasTheTagsOfItsSourceOrItsOwn() throws Exception {
        Tenant tenant = tenant();
        tenant.put(tagged(tenant, "a", APOLLO), Tenant.text("body"));

        store().copy(tenant.context(), copy(tenant, "a", "same", Optional.empty(), Optional.empty()));
        store().copy(tenant.context(), copy(tenant, "a", "other", Optional.empty(), Optional.of(GEMINI)));

        assertThat(tenant.stat("same").tags()).isEqualTo(APOLLO);
        assertThat(tenant.stat("other").tags()).isEqualTo(GEMINI);
        ObjectAttributes plain = new ObjectAttributes(Map.of("content-type", "text/plain"), Map.of());
        store().copy(tenant.context(), copy(tenant, "a", "a", Optional.of(plain), Optional.empty()));
        assertThat(tenant.stat("a").tags()).isEqualTo(APOLLO);
        store().copy(tenant.context(), copy(tenant, "a", "a", Optional.of(plain), Optional.of(GEMINI)));
        assertThat(tenant.stat("a").tags()).isEqualTo(GEMINI);
        assertThat(tenant.stat("a").attributes()).isEqualTo(plain);
    }

    @Test
    default void anUploadGivesItsObjectTheTagsThatItBeganWith() throws Exception {
        Tenant tenant = tenant();
        UploadId id = store().createUpload(tenant.context(), tagged(tenant, "a", APOLLO), Checksum.Kind.COMPOSITE);
        UploadRef upload = new UploadRef(tenant.container(), new ObjectKey("a"), id);
        PartStat part = store().putPart(tenant.context(), upload, 1, BytesSource.of(Tenant.text("body")));

        ObjectStat made = store().completeUpload(tenant.context(), upload,
                Completion.of(new CompletedPart(1, part.etag(), part.checksums())));

        assertThat(made.tags()).isEqualTo(APOLLO);
        assertThat(tenant.stat("a").tags()).isEqualTo(APOLLO);
    }

    @Test
    default void aContainerHasTagsOfItsOwn() throws Exception {
        Tenant tenant = tenant();
        tenant.put("a", Tenant.text("body"));
        assertThat(store().containerTags(tenant.context(), tenant.container())).isEqualTo(Tags.NONE);

        store().tagContainer(tenant.context(), tenant.container(), APOLLO);
        store().tagContainer(tenant.context(), tenant.container(), GEMINI);

        assertThat(store().containerTags(tenant.context(), tenant.container())).isEqualTo(GEMINI);
        assertThat(tenant.stat("a").tags()).isEqualTo(Tags.NONE);
    }

    @Test
    default void aContainerKeepsOneSettingsDocumentOfEachKind() throws Exception {
        Tenant tenant = tenant();
        store().configure(tenant.context(), tenant.container(), "cors", Optional.of("first"));
        store().configure(tenant.context(), tenant.container(), "cors", Optional.of("second"));
        store().configure(tenant.context(), tenant.container(), "website", Optional.of("other"));
        store().configure(tenant.context(), tenant.container(), "website", Optional.empty());

        assertThat(store().setting(tenant.context(), tenant.container(), "cors")).contains("second");
        assertThat(store().setting(tenant.context(), tenant.container(), "website")).isEmpty();
    }
}
