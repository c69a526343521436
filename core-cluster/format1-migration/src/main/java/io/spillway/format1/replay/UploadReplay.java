package io.spillway.format1.replay;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.text;

/** Multipart uploads. A part is a write of its own, whose metachunks pass to the version at completion. */
record UploadReplay(ReplayStep step, WriteReplay writes, ObjectReplay objects) {
    private record Part(String write, long size, String etag, int metachunks) {}

    void begin(JsonNode command) {
        JsonNode head = command.required("head");
        step.update("INSERT INTO upload VALUES (?,?,?,?,NULL,NULL)", bytes(command, "upload"), CborTrees.key(head),
                step.now(), encode(head));
    }

    void commitPart(JsonNode command) {
        byte[] upload = bytes(command, "upload");
        byte[] write = bytes(command, "write");
        int number = command.required("number").asInt();
        long size = command.required("size").asLong();
        requireOpen(upload);
        writes.finish(write, write, command.required("metachunks"), size);
        step.queryBlobs("SELECT write FROM part WHERE upload=? AND number=?", upload, number)
                .forEach(writes::dropMetachunks);
        step.update("REPLACE INTO part VALUES (?,?,?,?,?,?,?,?)", upload, number, write, size, text(command, "etag"),
                step.now(), step.queryLong("SELECT count(*) FROM metachunk WHERE owner=?", write),
                encode(command.required("checksums")));
    }

    void complete(JsonNode command) {
        byte[] upload = bytes(command, "upload");
        byte[] version = bytes(command, "version");
        ObjectNode head = (ObjectNode) requireOpen(upload);
        objects.require(head.required("condition"), CborTrees.key(head));
        objects.require(command.required("condition"), CborTrees.key(head));
        List<Part> parts = selectParts(upload, command.required("numbers"));
        step.refuseUnless(etag(parts).equals(text(command, "etag")));
        ArrayNode sizes = head.putArray("partSizes");
        int index = 0;
        long offset = 0;
        for (Part part : parts) {
            step.update("UPDATE metachunk SET owner=?, idx=idx+?, position=position+? WHERE owner=unhex(?)", version,
                    index, offset, part.write());
            index += part.metachunks();
            offset += part.size();
            sizes.add(part.size());
        }
        dropParts(upload);
        objects.put(version, head.put("size", offset).put("etag", text(command, "etag")).set("checksums",
                command.required("checksums")));
        step.update("UPDATE upload SET completed=?, completed_at=? WHERE id=?", version, step.now(), upload);
    }

    void abort(byte[] upload) {
        requireOpen(upload);
        dropParts(upload);
        step.update("DELETE FROM upload WHERE id=?", upload);
    }

    /** Returns the upload's head. */
    private JsonNode requireOpen(byte[] upload) {
        return step.queryTree("SELECT head FROM upload WHERE id=? AND completed IS NULL", upload)
                .orElseThrow(ReplayStep.Refused::new);
    }

    private List<Part> selectParts(byte[] upload, JsonNode numbers) {
        List<Part> parts = new ArrayList<>();
        int previous = 0;
        for (JsonNode number : numbers) {
            step.refuseUnless(number.asInt() > previous);
            previous = number.asInt();
            parts.add(step.file()
                    .queryFirst("SELECT hex(write), size, etag, metachunks FROM part WHERE upload=? AND number=?",
                            row -> new Part(row.text(1), row.number(2), row.text(3), row.integer(4)), upload, previous)
                    .orElseThrow(ReplayStep.Refused::new));
        }
        return parts;
    }

    private static String etag(List<Part> parts) {
        HexFormat hex = HexFormat.of();
        return hex.formatHex(ReplayStep.digest("MD5", parts.stream().map(Part::etag).map(hex::parseHex).toList())) + "-"
                + parts.size();
    }

    private void dropParts(byte[] upload) {
        step.queryBlobs("SELECT write FROM part WHERE upload=? ORDER BY number",
                upload).forEach(writes::dropMetachunks);
        step.update("DELETE FROM part WHERE upload=?", upload);
    }
}
