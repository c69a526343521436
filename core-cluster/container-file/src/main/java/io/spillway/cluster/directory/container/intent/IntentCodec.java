package io.spillway.cluster.directory.container.intent;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Cohort.Course;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.location.RemoteObjectCodec;
import io.spillway.cluster.directory.container.schema.Ids;

/**
 * Encodes intents and cohorts without field names, because there may be a row for every tiered object. Rare values,
 * such as intermediate states and recalls, use CBOR.
 */
final class IntentCodec {
    private static final int INITIAL_BUFFER_BYTES = 640;
    private static final HexFormat HEX = HexFormat.of();
    private static final int CBOR_TAG = 0;
    private static final int BY_RULE = 1;
    private static final int TIER_CODE = 1;
    private static final int PLANNED_CODE = 1;
    private static final int COMMITTED_CODE = 2;
    private static final int RELEASED_CODE = 3;

    /** The length of a SHA-256 digest, and so of a container reference. */
    private static final int DIGEST_BYTES = 32;

    private IntentCodec() {}

    /** Encodes a generation without its version ID, which has its own column. */
    static byte[] encode(Generation generation) {
        byte[] key = generation.key().utf8();
        return ByteBuffer.allocate(Long.BYTES + DIGEST_BYTES + key.length).putLong(generation.length())
                .put(HEX.parseHex(generation.digest())).put(key).array();
    }

    static Generation decodeGeneration(VersionId version, byte[] body) {
        int key = Long.BYTES + DIGEST_BYTES;
        return new Generation(Ids.toObjectKey(Arrays.copyOfRange(body, key, body.length)), version,
                ByteBuffer.wrap(body).getLong(), HEX.formatHex(body, Long.BYTES, key));
    }

    static byte[] encode(Course course) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(INITIAL_BUFFER_BYTES);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.write(HEX.parseHex(course.container().value()));
            writeCause(out, course.cause());
            writeMovement(out, course.movement());
            writeState(out, course.state());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a cohort", e);
        }
        return bytes.toByteArray();
    }

    static Course decodeCourse(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return new Course(new ContainerRef(HEX.formatHex(in.readNBytes(DIGEST_BYTES))), readCause(in),
                    readMovement(in),
                    readState(in));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode a cohort", e);
        }
    }

    private static void writeCause(DataOutputStream out, Cause cause) throws IOException {
        if (cause instanceof Cause.ByRule(String policy, long number, String rule, Instant instant)) {
            out.writeByte(BY_RULE);
            out.writeUTF(policy);
            out.writeLong(number);
            out.writeUTF(rule);
            writeInstant(out, instant);
        } else {
            writeCbor(out, Cbor.encode(cause, Cause.class));
        }
    }

    private static Cause readCause(DataInputStream in) throws IOException {
        return in.readByte() == BY_RULE
                ? new Cause.ByRule(in.readUTF(), in.readLong(), in.readUTF(), readInstant(in))
                : Cbor.decode(readCbor(in), Cause.class);
    }

    private static void writeMovement(DataOutputStream out, Movement movement) throws IOException {
        if (movement instanceof Movement.Tier(var target, var fingerprint, var storageClass, var kept, var from)) {
            out.writeByte(TIER_CODE);
            out.writeUTF(target);
            out.writeUTF(fingerprint);
            out.writeUTF(storageClass);
            out.writeLong(kept.getSeconds());
            out.writeInt(kept.getNano());
            RemoteObjectCodec.writeOptional(out, from);
        } else {
            writeCbor(out, Cbor.encode(movement, Movement.class));
        }
    }

    private static Movement readMovement(DataInputStream in) throws IOException {
        return in.readByte() == TIER_CODE
                ? new Movement.Tier(in.readUTF(), in.readUTF(), in.readUTF(),
                        Duration.ofSeconds(in.readLong(), in.readInt()), RemoteObjectCodec.readOptional(in))
                : Cbor.decode(readCbor(in), Movement.class);
    }

    private static void writeState(DataOutputStream out, TransitionState state) throws IOException {
        switch (state) {
            case TransitionState.Planned _ -> out.writeByte(PLANNED_CODE);
            case TransitionState.Committed(var remote, var evidence, var releaseDue, var former) when former
                    .isEmpty() -> {
                out.writeByte(COMMITTED_CODE);
                RemoteObjectCodec.write(out, remote);
                writeEvidence(out, evidence);
                writeInstant(out, releaseDue);
            }
            case TransitionState.Released(RemoteObject remote, Evidence evidence) -> {
                out.writeByte(RELEASED_CODE);
                RemoteObjectCodec.write(out, remote);
                writeEvidence(out, evidence);
            }
            // spotless:off
            case TransitionState.Committed _, TransitionState.Uploading _, TransitionState.Uploaded _,
                    TransitionState.Verified _, TransitionState.Fetching _, TransitionState.Fetched _,
                    TransitionState.Recalled _, TransitionState.Abandoned _ ->
                writeCbor(out, Cbor.encode(state, TransitionState.class));
            // spotless:on
        }
    }

    private static TransitionState readState(DataInputStream in) throws IOException {
        return switch (in.readByte()) {
            case PLANNED_CODE -> new TransitionState.Planned();
            case COMMITTED_CODE ->
                new TransitionState.Committed(RemoteObjectCodec.read(in), readEvidence(in), readInstant(in));
            case RELEASED_CODE -> new TransitionState.Released(RemoteObjectCodec.read(in), readEvidence(in));
            default -> Cbor.decode(readCbor(in), TransitionState.class);
        };
    }

    private static void writeEvidence(DataOutputStream out, Evidence evidence) throws IOException {
        out.writeUTF(evidence.kind());
        out.writeUTF(evidence.value());
        writeInstant(out, evidence.at());
    }

    private static Evidence readEvidence(DataInputStream in) throws IOException {
        return new Evidence(in.readUTF(), in.readUTF(), readInstant(in));
    }

    private static void writeInstant(DataOutputStream out, Instant instant) throws IOException {
        out.writeLong(instant.getEpochSecond());
        out.writeInt(instant.getNano());
    }

    private static Instant readInstant(DataInputStream in) throws IOException {
        return Instant.ofEpochSecond(in.readLong(), in.readInt());
    }

    private static void writeCbor(DataOutputStream out, byte[] cbor) throws IOException {
        out.writeByte(CBOR_TAG);
        out.writeInt(cbor.length);
        out.write(cbor);
    }

    private static byte[] readCbor(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }
}
