package io.spillway.format1.replay;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;

import static io.spillway.format1.replay.CborTrees.bytes;
import static io.spillway.format1.replay.CborTrees.encode;
import static io.spillway.format1.replay.CborTrees.kind;
import static io.spillway.format1.replay.CborTrees.text;

/** The commands of {@code directory.db}: bucket names, access keys, targets and policies. */
record NamespaceReplay(ReplayStep step) {
    static final Set<String> COMMANDS = Set.of("reserve-name", "activate", "begin-closing", "free-name", "forget",
            "access-key", "usage", "target", "policy", "term");

    void apply() {
        JsonNode command = step.command();
        switch (kind(command)) {
            case "reserve-name" -> reserve(command);
            case "activate" -> onContainer("UPDATE meta1 SET state='ACTIVE' WHERE ref=? AND state<>'DRAINING'");
            case "begin-closing" -> onContainer("UPDATE meta1 SET state='CLOSING' WHERE ref=? AND state='ACTIVE'");
            case "free-name" -> onContainer("UPDATE meta1 SET state='DRAINING' WHERE ref=? AND state='CLOSING'");
            case "forget" -> onContainer("DELETE FROM meta1 WHERE ref=? AND state='DRAINING'");
            case "access-key" -> step.update("INSERT INTO access_key VALUES (?,?,?)", text(command, "id"), addAccount(),
                    bytes(command, "secret"));
            case "target" -> putTarget(command.required("target"));
            case "policy" -> register(text(command, "policy"), text(command, "text"));
            case "term" -> step.update("UPDATE namespace SET term=term+1");
            default -> {
                // Usage is counted again by the import.
            }
        }
    }

    private void onContainer(String sql) {
        step.update(sql, HexFormat.of().formatHex(bytes(step.command(), "container")));
    }

    private String addAccount() {
        String account = text(step.command(), "account");
        step.update("INSERT OR IGNORE INTO account VALUES (?,0,0)", account);
        return account;
    }

    /** A unique index refuses a name that is taken. */
    private void reserve(JsonNode command) {
        String account = addAccount();
        String name = text(command, "name");
        long incarnation = step.queryLong("SELECT last FROM incarnation WHERE account=? AND name=?", account, name) + 1;
        step.update("REPLACE INTO incarnation VALUES (?,?,?)", account, name, incarnation);
        byte[] ref = ReplayStep.digest("SHA-256",
                List.of((account + "\0" + name + "\0" + incarnation).getBytes(StandardCharsets.UTF_8)));
        step.update("INSERT INTO meta1 VALUES (?,?,?,?,?,?,'CREATING')", HexFormat.of().formatHex(ref), account, name,
                incarnation, step.now(), command.path("storagePolicy").textValue());
    }

    private void putTarget(JsonNode target) {
        step.queryTree("SELECT value FROM target WHERE name=?", text(target, "name")).ifPresent(known -> {
            step.refuseUnless(text(known, "kind").equals(text(target, "kind")));
            step.refuseUnless(text(known, "fingerprint").equals(text(target, "fingerprint")));
            step.refuseUnless(known.required("ownerEpoch").asLong() <= target.required("ownerEpoch").asLong());
        });
        step.update("REPLACE INTO target VALUES (?,?,?)", text(target, "name"), target.required("credentials").size(),
                encode(target));
    }

    private void register(String policy, String source) {
        long newest = step.queryLong("SELECT max(number) FROM policy WHERE name=?", policy);
        if (!step.exists("SELECT 1 FROM policy WHERE name=? AND number=? AND text=?", policy, newest, source)) {
            step.update("INSERT INTO policy VALUES (?,?,?,?)", policy, newest + 1, step.now(), source);
        }
    }
}
