package io.spillway.gateway.s3.operation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlSchema;
/** One kind of bucket configuration that is stored as its XML. */
public final class BucketDocument {
    /** Bounds the cache of parsed documents, by the length of their text. */
    private static final int CACHED_CHARACTERS = 1 << 20;

    private final String kind;
    private final XmlSchema schema;
    private final Cache<String, XmlElement> parsed = Caffeine.newBuilder().maximumWeight(CACHED_CHARACTERS)
            .<String, XmlElement>weigher((text, _) -> text.length()).build();

    /** @param grammar see {@link XmlSchema} */
    public BucketDocument(String kind, String grammar) {
        this.kind = kind;
        this.schema = new XmlSchema(grammar);
    }

    /** Finds the document among a bucket's settings. */
    public Optional<XmlElement> findIn(Map<String, String> documents) {
        return Optional.ofNullable(documents.get(kind)).map(this::parse);
    }

    /** Parses a stored document. */
    public XmlElement parse(String stored) {
        return parsed.get(stored, text -> {
            try {
                return schema.parse(text.getBytes(StandardCharsets.UTF_8));
            } catch (S3Exception e) {
                throw new IllegalStateException("the stored " + kind + " configuration is unreadable; put it again", e);
            }
        });
    }

    public Optional<S3Response> get(Containers containers, S3Call call) throws ObjectStoreException {
        return containers.setting(call.context(), call.bucket(), kind)
                .map(text -> S3Response.xml(parse(text).document()));
    }

    /** Parses the request's body.  */
    public XmlElement parseRequestBody(S3Call call) throws S3Exception, IOException {
        return schema.parse(call.body().readSmall(ContainerDocuments.MAX_DOCUMENT_BYTES, call.heap()));
    }

    public S3Response put(Containers containers, S3Call call, XmlElement document) throws ObjectStoreException {
        containers.configure(call.context(), call.bucket(), kind, Optional.of(toXmlText(document)));
        return S3Response.of(200);
    }

    public S3Response delete(Containers containers, S3Call call) throws ObjectStoreException {
        containers.configure(call.context(), call.bucket(), kind, Optional.empty());
        return S3Response.of(204);
    }

    public static String toXmlText(XmlElement document) {
        return new String(document.document().bytes(), StandardCharsets.UTF_8);
    }
}
