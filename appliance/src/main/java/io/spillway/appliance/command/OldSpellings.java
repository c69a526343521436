package io.spillway.appliance.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cli.cluster.ServicesCommand;
import io.spillway.cli.job.JobsCommand;
import io.spillway.cli.job.RecallsCommand;
import io.spillway.cli.job.TransfersCommand;

/** The commands of earlier releases. They keep working, but help, completion and the manual do not show them. */
final class OldSpellings {
    /** The first match applies. The launcher must know both spellings of init, mount and restore. */
    static final List<Renamed> RENAMED = """
            access = bucket access
            account remove = account delete
            activity = job activity
            admin-key = key admin
            cache = target cache
            cluster invite = node invite
            cluster remove = node remove
            cluster replace = node replace
            doctor = node doctor
            expired = object expired
            explain = object explain
            export = bucket export
            function remove = function delete
            identity = account identity
            import = bucket import
            init = node init
            insights = bucket insights
            lost = object lost
            master-key renew = key master rotate
            master-key = key master
            mount = bucket mount
            namespace remove = namespace delete
            outlook = policy outlook
            pack extract = target extract
            policy remove = policy delete
            prices = target prices
            recall = object recall
            recovery renew = key recovery rotate
            recovery = key recovery
            restore = backup restore
            rollback = bucket rollback
            salvage = bucket salvage
            search = object search
            site left-behind = site divergent
            site move = site set-endpoint
            stats = cluster stats
            target pace = target limit
            upgrade = cluster upgrade
            usage = bucket usage
            version = node version
            """.lines().map(line -> line.split(" = ", 2)).map(sides -> new Renamed(sides[0], sides[1])).toList();

    /** Commands whose successors print something else, so they cannot be aliases. */
    static final List<CommandTree.Branch> LEGACY_COMMANDS = List.of(new CommandTree.Branch("jobs", JobsCommand::new),
            new CommandTree.Branch("recalls", RecallsCommand::new),
            new CommandTree.Branch("services", ServicesCommand::new),
            new CommandTree.Branch("transfers", TransfersCommand::new));

    /** The flags of earlier releases. No current command has a flag of one of these names. */
    private static final Map<String, String> RENAMED_FLAGS = Map.of("--staying", "--local-cost", "--inside",
            "--allow-private", "--stay", "--keep-local");

    record Renamed(String old, String current) {}

    private OldSpellings() {}

    /** Rewrites the command and the flags of a command line, but nothing after "--". */
    static List<String> toCurrent(List<String> words) {
        List<String> current = new ArrayList<>(renameCommand(words));
        for (int i = 0; i < current.size() && !current.get(i).equals("--"); i++) {
            String flag = current.get(i).split("=", 2)[0];
            current.set(i, RENAMED_FLAGS.getOrDefault(flag, flag) + current.get(i).substring(flag.length()));
        }
        return current;
    }

    /** Rewrites the leading words of a command line, and never an argument. */
    private static List<String> renameCommand(List<String> words) {
        // "backup" was a command with options, and is now a noun.
        if (words.size() > 1 && words.getFirst().equals("backup") && words.get(1).startsWith("--")
                && !words.get(1).equals("--help")) {
            return replace(words, 1, "backup create");
        }
        for (Renamed renamed : RENAMED) {
            List<String> old = List.of(renamed.old.split(" "));
            if (words.size() >= old.size() && words.subList(0, old.size()).equals(old)) {
                return replace(words, old.size(), renamed.current);
            }
        }
        return words;
    }

    private static List<String> replace(List<String> words, int leading, String current) {
        return Stream.concat(Stream.of(current.split(" ")), words.stream().skip(leading)).toList();
    }
}
