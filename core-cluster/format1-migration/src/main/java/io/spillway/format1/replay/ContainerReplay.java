package io.spillway.format1.replay;

import java.util.List;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.kind;
import static io.spillway.format1.replay.CborTrees.text;

/** Dispatches a container's commands, and applies those that concern the container as a whole. */
final class ContainerReplay {
    private static final Set<String> ACCEPTED_WHEN_CLOSED = Set.of("close-file", "abandon", "settle", "defer",
            "advance");

    private final ReplayStep step;
    private final GarbageReplay garbage;
    private final WriteReplay writes;
    private final ObjectReplay objects;
    private final UploadReplay uploads;
    private final IntentReplay intents;

    ContainerReplay(ReplayStep step) {
        this.step = step;
        this.garbage = new GarbageReplay(step);
        this.writes = new WriteReplay(step, garbage);
        this.objects = new ObjectReplay(step, garbage, writes);
        this.uploads = new UploadReplay(step, writes, objects);
        this.intents = new IntentReplay(step, garbage, writes);
    }

    void apply() {
        JsonNode command = step.command();
        step.refuseUnless(ACCEPTED_WHEN_CLOSED.contains(kind(command))
                || step.exists("SELECT 1 FROM container WHERE state='OPEN'"));
        switch (kind(command)) {
            case "begin" -> writes.begin(bytes(command, "write"));
            case "stage" -> writes.stage(command);
            case "abandon" -> writes.abandonUnlessInUse(bytes(command, "write"));
            case "commit" -> objects.commit(command);
            case "delete" -> objects.delete(command);
            case "attributes" -> objects.replaceAttributes(command);
            case "reads" -> command.required("reads").forEach(objects::noteRead);
            case "upload" -> uploads.begin(command);
            case "part" -> uploads.commitPart(command);
            case "complete" -> uploads.complete(command);
            case "abort" -> uploads.abort(bytes(command, "upload"));
            case "plan" -> intents.plan(command);
            case "advance" -> intents.advance(command.required("intent"), command.required("next"));
            case "settle" -> command.required("notes").forEach(note -> garbage.settle(note.asLong()));
            case "defer" -> garbage.defer(command.required("note"));
            case "backup" -> recordBackup(command.required("backup"), command.required("sequence").asLong());
            case "close-file" -> close();
            case "create-file", "drop-file", "acknowledge" -> {
                // A file was synced before its creation was acknowledged, and a closed one is dropped after the
                // migration.
            }
            default -> throw new IllegalArgumentException(
                    "the log holds a command \"" + kind(command) + "\", which format 1 did not have");
        }
    }

    /** The newest backup in each target. */
    private List<JsonNode> backups() {
        return step.queryTree("SELECT backup FROM container WHERE backup IS NOT NULL").stream()
                .flatMap(JsonNode::valueStream).toList();
    }

    private void recordBackup(JsonNode backup, long sequence) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        backups().stream()
                .filter(known -> !text(known.required("object"), "fingerprint").equals(text(backup, "fingerprint")))
                .forEach(all::add);
        all.addObject().put("sequence", sequence).set("object", backup);
        step.update("UPDATE container SET backup=?, backup_sequence=max(backup_sequence,?)", encode(all), sequence);
    }

    private void close() {
        step.refuseUnless(
                !step.exists("SELECT 1 FROM version") && !step.exists("SELECT 1 FROM upload WHERE completed IS NULL"));
        writes.abandonOpen();
        backups().forEach(backup -> garbage.noteRemote(backup.required("object")));
        step.update("UPDATE container SET state='CLOSED', backup=NULL");
    }
}
