package io.spillway.format1.replay;

import java.util.HexFormat;

import com.fasterxml.jackson.databind.JsonNode;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.decode;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.kind;
import static io.spillway.format1.replay.CborTrees.text;

/**
 * Writes and their metachunks. A write's {@code live} counts the metachunks and garbage notes that refer to its chunk
 * files.
 */
record WriteReplay(ReplayStep step, GarbageReplay garbage) {
    static final int OPEN = 0;
    static final int COMMITTED = 1;
    static final int ABANDONED = 2;

    boolean hasState(byte[] write, int state) {
        return step.exists("SELECT 1 FROM write WHERE id=? AND state=?", write, state);
    }

    boolean canCommit(byte[] write) {
        return !hasState(write, COMMITTED) && !hasState(write, ABANDONED);
    }

    void begin(byte[] write) {
        step.update("INSERT INTO write VALUES (?,?,0,?)", write, OPEN, step.now());
    }

    void stage(JsonNode command) {
        byte[] write = bytes(command, "write");
        step.refuseUnless(hasState(write, OPEN));
        for (JsonNode metachunk : command.required("metachunks")) {
            int index = metachunk.required("index").asInt();
            step.queryTree("SELECT local FROM metachunk WHERE owner=? AND idx=? AND local IS NOT NULL", write, index)
                    .ifPresent(replaced -> discard(replaced, write));
            step.update("DELETE FROM metachunk WHERE owner=? AND idx=?", write, index);
            insert(write, write, metachunk);
        }
    }

    /** Notes chunk files that their write has not counted yet as garbage. */
    void discard(JsonNode replicas, byte[] write) {
        garbage.noteChunks(replicas, write);
        step.update("UPDATE write SET live=live+1 WHERE id=?", write);
    }

    /** New metachunks were always local or inline. */
    private void insert(byte[] owner, byte[] write, JsonNode metachunk) {
        JsonNode location = metachunk.required("location");
        boolean inline = kind(location).equals("inline");
        step.update("INSERT INTO metachunk VALUES (?,?,?,?,?,unhex(?),?,NULL,?,?)", owner,
                metachunk.required("index").asInt(), metachunk.required("offset").asLong(),
                metachunk.required("length").asLong(), write, text(metachunk, "sha256"),
                inline ? null : encode(location.required("replicas")), bytes(metachunk, "blocks"),
                inline ? bytes(location, "bytes") : null);
    }

    /**
     * Adds the last metachunks of an object or part and commits its write; refuses unless they cover exactly its size.
     */
    void finish(byte[] owner, byte[] write, JsonNode metachunks, long size) {
        step.refuseUnless(canCommit(write));
        metachunks.forEach(metachunk -> insert(owner, write, metachunk));
        step.refuseUnless(step.queryLong(
                """
                        SELECT count(*)=coalesce(max(idx)+1,0) AND coalesce(sum(length),0)=?2 AND \
                        coalesce(max(position+length),0)=?2
                        FROM metachunk WHERE owner=?1""",
                owner, size) == 1);
        commit(write, step.queryLong("SELECT count(local) FROM metachunk WHERE owner=?", owner));
    }

    void commit(byte[] write, long inFiles) {
        if (inFiles == 0) {
            step.update("DELETE FROM write WHERE id=? AND live=0", write);
        } else {
            endWrite(write, COMMITTED, inFiles);
        }
    }

    void abandonUnlessInUse(byte[] write) {
        step.refuseUnless(!hasState(write, COMMITTED));
        String id = HexFormat.of().formatHex(write);
        step.refuseUnless(step.queryBlobs("SELECT body FROM intent WHERE open=1 AND instr(body,CAST(? AS BLOB))", id)
                .stream().noneMatch(recall -> decode(recall).at("/state/writeId").asText().equals(id)));
        abandon(write);
    }

    void abandon(byte[] write) {
        endWrite(write, ABANDONED, hasState(write, OPEN) ? dropMetachunks(write) : 0);
    }

    void abandonOpen() {
        step.queryBlobs("SELECT id FROM write WHERE state=? ORDER BY id", OPEN).forEach(this::abandon);
    }

    /** Returns how many of the owner's metachunks had chunk files, which become garbage. */
    int dropMetachunks(byte[] owner) {
        int noted = garbage.noteChunksOf(owner);
        step.update("DELETE FROM metachunk WHERE owner=?", owner);
        return noted;
    }

    private void endWrite(byte[] write, int state, long live) {
        step.update(
                "INSERT INTO write VALUES (?1,?2,?3,?4) ON CONFLICT (id) DO UPDATE SET state=?2, live=live+?3, time=?4",
                write, state, live, step.now());
    }
}
