package io.spillway.replication.stream;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;

/** Copies functions to the standby in small steps, so that a large module delays neither heartbeats nor objects. */
public final class FunctionSync {
    private static final int STEP_CHARACTERS = 512 << 10;

    private final SealedFunctions functions;
    private final Link link;
    private volatile Optional<Message.Functions> next = Optional.empty();
    private volatile Optional<String> problem = Optional.empty();

    FunctionSync(SealedFunctions functions, Link link) {
        this.functions = functions;
        this.link = link;
    }

    /** Compares the rows of these accounts with the standby's, and sends the first that differ. */
    synchronized void begin(Message.AccountsVersion as, Predicate<AccountName> accounts) throws IOException {
        next = Optional.of(new Message.Functions(as, digests(functions, accounts), Map.of()));
        step();
        step();
    }

    synchronized void step() throws IOException {
        if (next.isEmpty()) {
            return;
        }
        Message.Functions sent = next.get();
        Message.Response answer = link.send(sent);
        Map<String, String> rows = new HashMap<>();
        if (answer instanceof Message.MissingRows(List<String> names)) {
            int size = 0;
            for (String name : names) {
                // A row that has changed since waits for the next comparison.
                Optional<String> row = size < STEP_CHARACTERS
                        ? functions.intact(name).filter(value -> digest(name, value).equals(sent.digests().get(name)))
                        : Optional.empty();
                row.ifPresent(value -> rows.put(name, value));
                size += row.orElse("").length();
            }
            problem = names.stream().findFirst().filter(_ -> rows.isEmpty())
                    .map(name -> name + " is damaged here; deploy its function again");
        } else {
            problem = Optional
                    .of(answer instanceof Message.Failed(String reason) ? reason : "the other site answered " + answer);
        }
        next = rows.isEmpty() ? Optional.empty() : Optional.of(new Message.Functions(sent.as(), sent.digests(), rows));
    }

    /** Stops the separate sync of functions, which replicate with the other settings from format level 25. */
    synchronized void end() {
        next = Optional.empty();
        problem = Optional.empty();
    }

    boolean isSending() {
        return next.isPresent();
    }

    Optional<String> problem() {
        return problem;
    }

    /**
     * At the standby: stores the rows, and removes those that the primary does not have; modules only once none is
     * missing.
     */
    public static Message.MissingRows receive(SealedFunctions functions, Message.Functions message,
            Predicate<AccountName> accounts) throws ObjectStoreException {
        Predicate<String> shared = rowsOf(accounts);
        for (String name : message.rows().keySet().stream().filter(shared)
                .sorted(Comparator.comparing(SealedFunctions::isModule).reversed()).toList()) {
            functions.applyReplicatedRow(name, message.rows().getOrDefault(name, ""));
        }
        Map<String, String> here = digests(functions, accounts);
        // A new function precedes its module, and so fails closed. A new version follows its module, and so causes no
        // outage.
        List<String> missing = message.digests().entrySet().stream()
                .filter(row -> row.getValue().isEmpty()
                        ? !here.containsKey(row.getKey())
                        : !row.getValue().equals(here.get(row.getKey())))
                .map(Map.Entry::getKey).filter(shared).sorted(Comparator.<String, Boolean>comparing(here::containsKey)
                        .thenComparing(SealedFunctions::isModule))
                .toList();
        Set<AccountName> incomplete = missing.stream().map(SealedFunctions::account).collect(Collectors.toSet());
        for (String name : here.keySet().stream().sorted(Comparator.comparing(SealedFunctions::isModule)).toList()) {
            if (!message.digests().containsKey(name)
                    && !(SealedFunctions.isModule(name) && incomplete.contains(SealedFunctions.account(name)))) {
                functions.applyReplicatedRow(name, "");
            }
        }
        return new Message.MissingRows(missing);
    }

    /** Modules are known by their names. A damaged record has no digest either, so the standby keeps its copy. */
    private static Map<String, String> digests(SealedFunctions functions, Predicate<AccountName> accounts) {
        return functions.names("").stream().filter(rowsOf(accounts)).collect(Collectors.toMap(name -> name,
                name -> SealedFunctions.isModule(name)
                        ? ""
                        : functions.intact(name).map(value -> digest(name, value)).orElse("")));
    }

    private static Predicate<String> rowsOf(Predicate<AccountName> accounts) {
        Map<AccountName, Boolean> known = new HashMap<>();
        return name -> known.computeIfAbsent(SealedFunctions.account(name), accounts::test);
    }

    private static String digest(String name, String value) {
        return SealedFunctions.isModule(name)
                ? ""
                : UUID.nameUUIDFromBytes(value.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
