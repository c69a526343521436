package io.spillway.format1.replay;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.instant;
import static io.spillway.format1.replay.CborTrees.kind;
import static io.spillway.format1.replay.CborTrees.object;
import static io.spillway.format1.replay.CborTrees.text;

/**
 * Moves and recalls. A step is a compare-and-set of the whole intent. Its proposer could only derive the next state
 * from the expected one, so the order of states is not checked again.
 */
record IntentReplay(ReplayStep step, GarbageReplay garbage, WriteReplay writes) {
    private static final Set<String> FINAL_STATES = Set.of("released", "recalled", "abandoned");

    private record Version(String placement, int metachunks) {}

    /** A unique index refuses a second open intent for a version. */
    void plan(JsonNode command) {
        JsonNode generation = command.required("generation");
        Version version = find(generation).orElseThrow(ReplayStep.Refused::new);
        String from = kind(command.required("movement")).equals("tier") ? "LOCAL" : "REMOTE";
        step.refuseUnless(version.metachunks() > 0 && version.placement().equals(from));
        ObjectNode intent = command.<ObjectNode>deepCopy().retain("container", "generation", "cause", "movement");
        intent.put("id", bytes(command, "intent")).put("planned", instant(step.now())).putObject("state").put("@",
                "planned-state");
        step.update("INSERT INTO intent VALUES (?,?,1,?,0,?)", bytes(intent, "id"), versionOf(intent), step.now(),
                encode(intent));
    }

    void advance(JsonNode intent, JsonNode next) {
        step.refuseUnless(step.queryTree("SELECT body FROM intent WHERE id=? AND open=1", bytes(intent, "id"))
                .equals(Optional.of(intent)));
        JsonNode state = intent.required("state");
        boolean retry = state.has("attempt") && next.has("attempt")
                && !state.get("attempt").equals(next.get("attempt"));
        step.refuseUnless(!retry || ownerTerm(next) >= ownerTerm(state));
        Optional<Version> version = find(intent.required("generation"));
        if (kind(next).equals("abandoned")) {
            abandon(intent, text(next, "reason"));
        } else if (version.isEmpty()) {
            abandon(intent, "the object was overwritten or deleted");
        } else if (kind(next).equals("recalled") && !writes.canCommit(writeOf(state))) {
            abandon(intent, "the write of the recall was given up meanwhile");
        } else {
            switch (kind(next)) {
                case "committed" -> commit(intent, version.get());
                case "released" -> release(intent);
                case "recalled" -> recall(intent, version.get());
                default -> {
                    if (retry) {
                        garbage.noteAttempt(intent.required("movement"), state);
                    }
                }
            }
            store(intent, next);
        }
    }

    private Optional<Version> find(JsonNode generation) {
        return step.file().queryFirst(
                "SELECT placement, metachunks FROM version WHERE key=? AND version=? AND size=? AND digest=unhex(?)",
                row -> new Version(row.text(1), row.integer(2)),
                CborTrees.key(generation), bytes(generation, "version"), generation.required("length").asLong(),
                text(generation, "digest"));
    }

    private void commit(JsonNode intent, Version version) {
        byte[] id = versionOf(intent);
        JsonNode remote = intent.requiredAt("/state/remote");
        JsonNode entries = intent.requiredAt("/state/entries");
        step.refuseUnless(entries.size() == version.metachunks());
        List<byte[]> digests = step.queryBlobs("SELECT sha256 FROM metachunk WHERE owner=? ORDER BY idx", id);
        for (int index = 0; index < entries.size(); index++) {
            ObjectNode copy = remote.deepCopy();
            copy.put("sha256", HexFormat.of().formatHex(digests.get(index))).setAll((ObjectNode) entries.get(index));
            step.update("UPDATE metachunk SET remote=? WHERE owner=? AND idx=?", encode(copy), id, index);
        }
        step.update("INSERT INTO remote VALUES (?,?)", id, encode(remote));
        long change = setPlacement(intent, "BOTH", text(remote, "target"), null);
        step.update("UPDATE intent SET change_sequence=? WHERE id=?", change, bytes(intent, "id"));
    }

    private void release(JsonNode intent) {
        step.refuseUnless(
                step.exists("SELECT 1 FROM intent, container WHERE intent.id=? AND backup_sequence>=change_sequence",
                        bytes(intent, "id")));
        garbage.noteChunksOf(versionOf(intent));
        step.update("UPDATE metachunk SET local=NULL, inline=NULL WHERE owner=?", versionOf(intent));
        JsonNode movement = intent.required("movement");
        setPlacement(intent, "REMOTE", text(movement, "target"), text(movement, "storageClass"));
    }

    private void recall(JsonNode intent, Version version) {
        byte[] write = writeOf(intent.required("state"));
        List<JsonNode> fetched = intent.requiredAt("/state/replicas").valueStream().toList();
        step.refuseUnless(fetched.size() == version.metachunks());
        discardExcept(stagedReplicas(write), fetched, write);
        step.update("DELETE FROM metachunk WHERE owner=?", write);
        for (int index = 0; index < fetched.size(); index++) {
            step.update("UPDATE metachunk SET local=?, write=?, inline=NULL WHERE owner=? AND idx=?",
                    encode(fetched.get(index)), write, versionOf(intent), index);
        }
        writes.commit(write, fetched.size());
        dropRemoteCopy(intent);
    }

    private void abandon(JsonNode intent, String reason) {
        JsonNode state = intent.required("state");
        if (kind(state).equals("committed")) {
            dropRemoteCopy(intent);
        } else if (state.has("attempt")) {
            garbage.noteAttempt(intent.required("movement"), state);
        } else if (state.has("writeId")) {
            byte[] write = writeOf(state);
            List<JsonNode> staged = stagedReplicas(write);
            writes.abandon(write);
            discardExcept(state.path("replicas").valueStream().toList(), staged, write);
        }
        store(intent, object().put("@", "abandoned").put("reason", reason));
    }

    /** The replicas of each metachunk that a recall has staged. */
    private List<JsonNode> stagedReplicas(byte[] write) {
        return step.queryBlobs("SELECT local FROM metachunk WHERE owner=? AND local IS NOT NULL ORDER BY idx", write)
                .stream().map(CborTrees::decode).toList();
    }

    private void discardExcept(List<JsonNode> metachunks, List<JsonNode> kept, byte[] write) {
        Set<String> chunks = kept.stream().flatMap(replicas -> replicas.findValuesAsText("chunk").stream())
                .collect(Collectors.toSet());
        metachunks.stream().filter(replicas -> Collections.disjoint(chunks, replicas.findValuesAsText("chunk")))
                .forEach(replicas -> writes.discard(replicas, write));
    }

    private void dropRemoteCopy(JsonNode intent) {
        step.update("UPDATE metachunk SET remote=NULL WHERE owner=?", versionOf(intent));
        garbage.dropRemoteOf(versionOf(intent));
        setPlacement(intent, "LOCAL", null, null);
    }

    /** Updates the version's placement, and returns the change's log position. */
    private long setPlacement(JsonNode intent, String placement, @Nullable String target,
            @Nullable String storageClass) {
        step.update("UPDATE version SET placement=?, target=?, class=? WHERE key=? AND version=?", placement, target,
                storageClass, CborTrees.key(intent.required("generation")), versionOf(intent));
        return step.nextChange();
    }

    /** An intent that ends replaces the version's earlier ones; an abandoned intent replaces only abandoned ones. */
    private void store(JsonNode intent, JsonNode state) {
        boolean ended = FINAL_STATES.contains(kind(state));
        if (ended) {
            step.queryBlobs("SELECT body FROM intent WHERE version=? AND open=0", versionOf(intent)).stream()
                    .map(CborTrees::decode)
                    .filter(earlier -> !kind(state).equals("abandoned")
                            || kind(earlier.required("state")).equals("abandoned"))
                    .forEach(earlier -> step.update("DELETE FROM intent WHERE id=?", bytes(earlier, "id")));
        }
        step.update("UPDATE intent SET open=?, body=? WHERE id=?", ended ? 0 : 1,
                encode(intent.<ObjectNode>deepCopy().set("state", state)), bytes(intent, "id"));
    }

    private static long ownerTerm(JsonNode state) {
        return state.requiredAt("/attempt/owner/term").asLong();
    }

    private static byte[] versionOf(JsonNode intent) {
        return bytes(intent.required("generation"), "version");
    }

    private static byte[] writeOf(JsonNode state) {
        return HexFormat.of().parseHex(text(state, "writeId"));
    }
}
