package io.spillway.format1.replay;

import java.nio.ByteBuffer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.decode;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.instant;
import static io.spillway.format1.replay.CborTrees.millis;
import static io.spillway.format1.replay.CborTrees.object;
import static io.spillway.format1.replay.CborTrees.text;

/** Garbage notes. Later commands name them by number, so they are numbered in the first release's order. */
record GarbageReplay(ReplayStep step) {
    /** Records chunks as garbage that is due immediately, since no reader outlives the migration. */
    void noteChunks(JsonNode replicas, byte[] write) {
        insert(object().put("@", "local-chunks").set("replicas", replicas), step.now(), write);
    }

    /** Notes the chunk files of an owner's metachunks, and returns how many metachunks had any. */
    int noteChunksOf(byte[] owner) {
        return step.file()
                .queryAll("SELECT local, write FROM metachunk WHERE owner=? AND local IS NOT NULL ORDER BY idx",
                        row -> {
                            noteChunks(decode(row.bytes(1)), row.bytes(2));
                            return true;
                        }, owner)
                .size();
    }

    void noteRemote(JsonNode remote) {
        JsonNode graces = step.command().get("graces");
        long grace = graces == null ? 0 : ByteBuffer.wrap(bytes(graces, "remote")).getLong();
        insert(object().put("@", "remote-bytes").set("remote", remote),
                step.now() + Math.min(grace, Long.MAX_VALUE - step.now()), null);
    }

    /** Turns a version's remote object, if it has one, into a note. */
    void dropRemoteOf(byte[] version) {
        step.queryTree("SELECT object FROM remote WHERE version=?", version).ifPresent(this::noteRemote);
        step.update("DELETE FROM remote WHERE version=?", version);
    }

    void noteAttempt(JsonNode movement, JsonNode state) {
        JsonNode attempt = state.required("attempt");
        ObjectNode note = object().put("@", "remote-attempt").put("target", text(movement, "target"))
                .put("fingerprint", text(movement, "fingerprint")).put("bucket", text(attempt, "bucket"))
                .put("remoteKey", text(attempt, "remoteKey"));
        if (state.has("uploadId")) {
            note.set("uploadId", state.get("uploadId"));
        }
        insert(note, step.now(), null);
    }

    private void insert(ObjectNode note, long due, byte @Nullable [] write) {
        step.update("UPDATE container SET last_note=last_note+1");
        long id = step.queryLong("SELECT last_note FROM container");
        step.update("INSERT INTO garbage VALUES (?,?,?,?)", id, due, write,
                encode(note.put("id", id).put("due", instant(due))));
    }

    void settle(long note) {
        for (byte[] write : step.queryBlobs("SELECT write FROM garbage WHERE id=? AND write IS NOT NULL", note)) {
            step.update("UPDATE write SET live=live-1 WHERE id=?", write);
            step.update("DELETE FROM write WHERE id=? AND live<=0 AND state=?", write, WriteReplay.COMMITTED);
        }
        step.update("DELETE FROM garbage WHERE id=?", note);
    }

    void defer(JsonNode note) {
        step.update("UPDATE garbage SET due=?, note=? WHERE id=?", millis(note, "due"), encode(note),
                note.required("id").asLong());
    }
}
