package io.spillway.notifications;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.event.ObjectEvent;
import io.spillway.cluster.api.name.VersionId;

/**
 * An event in S3's own format (event message structure 2.1), with the two fields around it that MinIO's webhooks know.
 * What the appliance did by itself has no request and no client's address.
 */
final class EventMessage {
    private static final JsonFactory JSON = new JsonFactory();
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'")
            .withZone(ZoneOffset.UTC);

    private EventMessage() {}

    private interface Writer {
        void write(JsonGenerator json) throws IOException;
    }

    static byte[] of(String region, NotificationRule rule, ObjectEvent event, Change change, Slot slot) {
        String bucket = change.container().localName();
        return write(json -> {
            json.writeStringField("EventName", "s3:" + event.eventName());
            json.writeStringField("Key", bucket + "/" + slot.key());
            json.writeArrayFieldStart("Records");
            json.writeStartObject();
            json.writeStringField("eventVersion", "2.1");
            json.writeStringField("eventSource", "aws:s3");
            json.writeStringField("awsRegion", region);
            json.writeStringField("eventTime", TIME.format(change.time()));
            json.writeStringField("eventName", event.eventName());
            principal(json, "userIdentity", change.origin().by());
            json.writeObjectFieldStart("requestParameters");
            if (change.origin().request().isPresent()) {
                json.writeStringField("sourceIPAddress", change.origin().request().get().address());
            }
            json.writeEndObject();
            json.writeObjectFieldStart("responseElements");
            if (change.origin().request().isPresent()) {
                json.writeStringField("x-amz-request-id", change.origin().request().get().id());
            }
            json.writeEndObject();
            json.writeObjectFieldStart("s3");
            json.writeStringField("s3SchemaVersion", "1.0");
            json.writeStringField("configurationId", rule.id());
            json.writeObjectFieldStart("bucket");
            json.writeStringField("name", bucket);
            principal(json, "ownerIdentity", change.account().value());
            json.writeStringField("arn", "arn:aws:s3:::" + bucket);
            json.writeEndObject();
            json.writeObjectFieldStart("object");
            object(json, event, change, slot);
            json.writeEndObject();
            json.writeEndObject();
            json.writeEndObject();
            json.writeEndArray();
        });
    }

    private static void principal(JsonGenerator json, String field, String id) throws IOException {
        json.writeObjectFieldStart(field);
        json.writeStringField("principalId", id);
        json.writeEndObject();
    }

    private static void object(JsonGenerator json, ObjectEvent event, Change change, Slot slot) throws IOException {
        // Like S3, form-encode the key but leave its slashes.
        json.writeStringField("key",
                URLEncoder.encode(slot.key().value(), StandardCharsets.UTF_8).replace("%2F", "/"));
        boolean gone = switch (event) {
            case DELETE, MARKER, EXPIRED, EXPIRED_MARKER -> true;
            case PUT, POST, RESTORING, RESTORED, COPY, COMPLETE, TAGS, UNTAGGED, BACK, MOVED -> false;
        };
        if (!gone) {
            json.writeNumberField("size", slot.size());
            json.writeStringField("eTag", slot.etag());
        }
        if (slot.publicId().isPresent()) {
            json.writeStringField("versionId", slot.publicId().map(VersionId::toString).get());
        }
        // The sequencer has a fixed length, so that later events of a key sort higher as strings.
        json.writeStringField("sequencer",
                "%04X%016X".formatted(change.stamp().epoch(), change.stamp().position()));
    }

    /** Returns S3's test event. */
    static byte[] testEvent(Instant now) {
        return write(json -> {
            json.writeStringField("Service", "Amazon S3");
            json.writeStringField("Event", "s3:TestEvent");
            json.writeStringField("Time", TIME.format(now));
        });
    }

    private static byte[] write(Writer fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("a message cannot be written into memory", e);
        }
        return bytes.toByteArray();
    }
}
