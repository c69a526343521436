package io.spillway.system.thrasher;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the steps of one seed, and checks the invariants after each. */
final class Thrasher {
    static final List<Action> ACTIONS = Stream.of(ClientActions.ALL, SettingActions.ALL, OperatorActions.ALL,
            NodeFaults.ALL, LineFaults.ALL, SiteActions.ALL, Restores.ALL, ProtectionActions.ALL, PolicyActions.ALL,
            DataFaults.ALL, MachineFaults.ALL, SwiftActions.ALL, ShareActions.ALL)
            .flatMap(List::stream)
            .toList();

    private Thrasher() {}

    static void require(List<String> violations) {
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations));
        }
    }

    /**
     * @param folder for the sites, the targets and the file {@code steps.log}
     * @return the names of the actions that ran
     */
    static List<String> run(Plan plan, Path build, Path folder) throws Exception {
        List<String> done = new ArrayList<>();
        Path steps = folder.resolve("steps.log");
        try (PrintWriter log = new PrintWriter(Files.newBufferedWriter(steps), true)) {
            Consumer<String> note = line -> log.printf("%tT.%<tL %s%n", LocalTime.now(ZoneOffset.UTC), line);
            Deployment on = new Deployment(plan, folder, build, note);
            try {
                note.accept(plan.toString());
                on.setUp();
                for (int step = 1; step <= plan.steps(); step++) {
                    Action action = plan.draw("step " + step, ACTIONS.stream().filter(any -> any.possible().test(on)));
                    note.accept(step + ". " + action.name());
                    done.add(action.name());
                    on.random = plan.random("within " + step);
                    perform(action, on);
                }
            } catch (Exception | AssertionError e) {
                throw new AssertionError(
                        """
                                seed %d failed in step %d of %s:
                                %s

                                %s
                                Data and logs are in %s. To repeat it:
                                ./mvnw verify -Pfaults -pl localstack-tests -am -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false \\
                                    -Dit.test=ThrasherIT -Dfailsafe.failIfNoSpecifiedTests=false -Dthrasher.seeds=%d \\
                                    -Dthrasher.steps=%d -Dthrasher.without=%s -Dthrasher.build=%s
                                """
                                .formatted(plan.seed(), done.size(), done, e, Files.readString(steps), folder,
                                        plan.seed(),
                                        done.size(), String.join(",", plan.without()), build),
                        e);
            } finally {
                on.tearDown();
            }
        }
        return done;
    }

    private static void perform(Action action, Deployment on) throws Exception {
        boolean fault = NodeFaults.ALL.contains(action) || LineFaults.ALL.contains(action);
        Map<Path, String> kept = fault && on.isUpgraded() ? on.config.export() : Map.of();
        action.body().run(on);
        if (fault || MachineFaults.ALL.contains(action) || DataFaults.ALL.contains(action)) {
            requireEveryNodeServes(on);
        }
        check(on);
        if (on.isUpgraded() && (fault || SiteActions.ALL.contains(action) || Restores.ALL.contains(action))) {
            on.config.check(kept);
        }
    }

    /** Clients and commands retry at the next node, and so would not notice one that never returns. */
    private static void requireEveryNodeServes(Deployment on) throws Exception {
        for (Site site : on.sites()) {
            for (ModelBucket bucket : ClientActions.writable(on)) {
                site.requireEveryNodeServes(bucket.tenant.client, "/" + bucket.name + "?max-keys=1");
            }
        }
    }

    private static void check(Deployment on) throws Exception {
        OperatorActions.runLifecycle(on);
        List<String> violations = on.model.violations(on.primary, _ -> false);
        try {
            if (on.isUpgraded()) {
                Restores.rehearse(on);
            }
        } catch (AssertionError e) {
            violations.add(e.getMessage());
        }
        require(violations);
    }
}
