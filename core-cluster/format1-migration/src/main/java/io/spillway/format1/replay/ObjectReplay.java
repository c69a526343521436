package io.spillway.format1.replay;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.kind;
import static io.spillway.format1.replay.CborTrees.millis;
import static io.spillway.format1.replay.CborTrees.object;
import static io.spillway.format1.replay.CborTrees.text;

/** Puts, deletes and metadata changes. In format 1 a key has one version. */
record ObjectReplay(ReplayStep step, GarbageReplay garbage, WriteReplay writes) {
    /** The resolution of an object's last access. */
    private static final Duration READ_STEP = Duration.ofDays(1);

    void commit(JsonNode command) {
        JsonNode head = command.required("head");
        byte[] write = bytes(command, "write");
        byte[] version = bytes(command, "version");
        require(command.required("condition"), CborTrees.key(head));
        if (writes.hasState(write, WriteReplay.OPEN)) {
            step.update("UPDATE metachunk SET owner=? WHERE owner=?", version, write);
        }
        writes.finish(version, write, command.required("metachunks"), head.required("size").asLong());
        put(version, head);
    }

    /** Makes a version, whose metachunks are stored, replace the current one. */
    void put(byte[] version, JsonNode head) {
        current(CborTrees.key(head)).ifPresent(replaced -> remove(CborTrees.key(head), replaced));
        List<byte[]> digests = step.queryBlobs("SELECT sha256 FROM metachunk WHERE owner=? ORDER BY idx", version);
        step.update("INSERT INTO version VALUES (?,?,?,?,?,?,?,'LOCAL',NULL,NULL,?,?,NULL)", CborTrees.key(head),
                version,
                head.required("size").asLong(), text(head, "etag"), step.now(), step.now(), text(head, "storagePolicy"),
                ReplayStep.digest("SHA-256", digests), digests.size());
        storeExtras(version, head.<ObjectNode>deepCopy().retain("attributes", "checksums", "partSizes"));
        step.nextChange();
    }

    void delete(JsonNode command) {
        byte[] key = CborTrees.key(command);
        require(command.required("condition"), key);
        current(key).filter(version -> !command.has("version") || Arrays.equals(version, bytes(command, "version")))
                .ifPresent(version -> {
                    remove(key, version);
                    step.nextChange();
                });
    }

    void replaceAttributes(JsonNode command) {
        byte[] key = CborTrees.key(command);
        byte[] version = bytes(command, "expected");
        require(command.required("condition"), key);
        step.refuseUnless(step.exists("SELECT 1 FROM version WHERE key=? AND version=?", key, version));
        ObjectNode extras = step.queryTree("SELECT value FROM attributes WHERE version=?", version)
                .map(ObjectNode.class::cast).orElseGet(ObjectReplay::noExtras);
        storeExtras(version, extras.set("attributes", command.required("attributes")));
        step.update("UPDATE version SET modified=? WHERE key=?", step.now(), key);
        step.nextChange();
    }

    void noteRead(JsonNode read) {
        long at = millis(read, "at");
        step.update("UPDATE version SET last_read=? WHERE key=? AND version=? AND coalesce(last_read,0)<=?", at,
                CborTrees.key(read), bytes(read, "version"), at - READ_STEP.toMillis());
    }

    void require(JsonNode condition, byte[] key) {
        step.refuseUnless(switch (kind(condition)) {
            case "always" -> true;
            case "if-absent" -> current(key).isEmpty();
            case "if-present" -> current(key).isPresent();
            default -> step.exists("SELECT 1 FROM version WHERE key=? AND etag=?", key, text(condition, "etag"));
        });
    }

    private Optional<byte[]> current(byte[] key) {
        return step.queryBlobs("SELECT version FROM version WHERE key=?", key).stream().findFirst();
    }

    /** An uncommitted move stays, so that its next step notes what it has uploaded as garbage. */
    private void remove(byte[] key, byte[] version) {
        writes.dropMetachunks(version);
        garbage.dropRemoteOf(version);
        boolean committed = step.queryTree("SELECT body FROM intent WHERE version=? AND open=1", version)
                .filter(intent -> kind(intent.required("state")).equals("committed")).isPresent();
        step.update("DELETE FROM intent WHERE version=?" + (committed ? "" : " AND open=0"), version);
        step.update("DELETE FROM attributes WHERE version=?", version);
        step.update("DELETE FROM version WHERE key=?", key);
    }

    private void storeExtras(byte[] version, JsonNode extras) {
        step.update("DELETE FROM attributes WHERE version=?", version);
        if (!extras.equals(noExtras())) {
            step.update("INSERT INTO attributes VALUES (?,?)", version, encode(extras));
        }
    }

    private static ObjectNode noExtras() {
        ObjectNode extras = object();
        extras.putObject("attributes").setAll(Map.of("headers", object(), "metadata", object()));
        extras.putArray("checksums");
        extras.putArray("partSizes");
        return extras;
    }
}
