package io.spillway.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.spillway.admin.ProtectionAnswer;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.demo.ApplianceChild.Launch;

/** A standalone node and its target, through the kills, restarts and restores of a tour. Prints each command. */
final class SingleNode implements AutoCloseable {
    /** Allows for several rounds of protection on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(250);

    private final Terminal terminal;
    private final Narration narration;
    private final DemoFolder folder;
    private final Children children;
    private final DemoCloud cloud;
    private final List<ApplianceChild> startedAppliances = new ArrayList<>();

    SingleNode(Terminal terminal, Children children, DemoCloud cloud) {
        this.terminal = terminal;
        this.narration = terminal.narration();
        this.folder = terminal.folder();
        this.children = children;
        this.cloud = cloud;
    }

    /** The process that was started last. */
    ApplianceChild appliance() {
        return startedAppliances.getLast();
    }

    DemoCloud cloud() {
        return cloud;
    }

    void start(Object... options) throws Exception {
        if (startedAppliances.isEmpty()) {
            terminal.printDataVariable();
        }
        Launch launch = Launch.forFolder(folder).withArguments(List.of(options));
        narration.printCommand(
                terminal.commands().formatSpillwayCommand(Stream.concat(Stream.of("serve"), launch.options().stream())
                        .toArray()) + " &");
        startedAppliances.add(ApplianceChild.start(children, launch));
    }

    void addEncryptedTarget() throws Exception {
        cloud.addAsTarget(terminal);
    }

    ProtectionAnswer fetchProtectionStatus(String bucket) throws Exception {
        return appliance().administration().protection(bucket);
    }

    /** Waits until the bucket's protection meets a condition. The timeout restarts whenever the backlog shrinks. */
    void awaitProtection(String bucket, String what, Predicate<ProtectionAnswer> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        long backlog = Long.MAX_VALUE;
        for (ProtectionAnswer state = fetchProtectionStatus(bucket); !condition
                .test(state); state = fetchProtectionStatus(bucket)) {
            if (state.waiting().bytes() < backlog) {
                deadline = System.nanoTime() + TIMEOUT.toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                throw new DemoException("the bucket did not get %s within %d minutes; see %s".formatted(what,
                        TIMEOUT.toMinutes(), folder.log()));
            }
            backlog = state.waiting().bytes();
            Thread.sleep(POLL);
        }
    }

    /** Kills the node, and deletes its data directory with its volume and keys. */
    void destroy() throws Exception {
        appliance().kill(narration);
        narration.printCommand(terminal.commands().formatCommand("rm", "-r", folder.appliance()));
        FileTrees.delete(folder.appliance());
    }

    /** Restores an empty data directory from the target and the recovery key, and starts a node on it. */
    void restore() throws Exception {
        terminal.printAndRun(
                cloud.withOptions("backup", "restore", "--yes", "--recovery-key", folder.recoveryKey(), "--from",
                        DemoPolicy.TARGET));
        start();
    }

    @Override
    public void close() {
        startedAppliances.forEach(ApplianceChild::close);
    }
}
