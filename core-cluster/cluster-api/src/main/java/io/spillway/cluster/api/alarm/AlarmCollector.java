package io.spillway.cluster.api.alarm;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.schedule.Peers;

/**
 * Collects the alarms of all nodes on the root's leader. A node that cannot be asked, and a metadata group that no node
 * answers for, become alarms themselves, so that an empty list is evidence.
 */
public final class AlarmCollector {
    private static final int ROOT_GROUP = 0;
    /** A node answers from memory, but a busy one must not count as unknown. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AlarmBook book;
    private final Peers peers;
    private final Clock clock;
    private final Peers.Service<AlarmCalls> otherNodes;
    /** Keeps the start times of the alarms about unknown nodes and groups. */
    private final AlarmBook gaps;
    private volatile Supplier<List<Alarm>> derivedOnThisNode = List::of;

    interface AlarmCalls {
        Report report();

        boolean clear(AlarmSubject subject);
    }

    /** @param targetsOfFollower the target outages that a node has met which leads no group, and so only reads */
    record Report(List<Alarm> alarms, List<Integer> ledGroups, List<Alarm> targetsOfFollower) {}

    public AlarmCollector(AlarmBook book, Peers peers, Clock clock) {
        this.book = book;
        this.peers = peers;
        this.clock = clock;
        this.gaps = new AlarmBook(clock);
        this.otherNodes = peers.register(AlarmCalls.class, new Local());
    }

    /** Sets the source of the alarms that this node derives when it is asked, and so does not have in its book. */
    public void setDerivedAlarms(Supplier<List<Alarm>> source) {
        derivedOnThisNode = source;
    }

    /** Returns the given alarms and this node's. The root's leader adds those of the other nodes. */
    public List<Alarm> collect(List<Alarm> derived) {
        List<Alarm> all = new ArrayList<>(derived);
        all.addAll(book.activeAlarms());
        if (!leadsRoot()) {
            return all;
        }
        Set<AlarmSubject> known = all.stream().map(Alarm::about).collect(Collectors.toCollection(HashSet::new));
        Set<Integer> unanswered = new TreeSet<>(peers.allGroups());
        unanswered.removeAll(peers.ledGroups().keySet());
        Peers.Answers<Report> answers = otherNodes.askAll(TIMEOUT, AlarmCalls::report);
        answers.given().forEach((node, report) -> {
            report.ledGroups().forEach(unanswered::remove);
            for (Alarm alarm : report.alarms()) {
                if (known.add(alarm.about())) {
                    all.add(AlarmOrigin.of(alarm.kind()) == AlarmOrigin.ANY_NODE
                            ? new Alarm(alarm.about(), alarm.message() + " (on node " + node + ")", alarm.since(),
                                    alarm.times())
                            : alarm);
                }
            }
        });
        answers.given().forEach((node, report) -> report.targetsOfFollower().stream()
                .filter(alarm -> !known.contains(alarm.about()))
                .forEach(alarm -> all.add(new Alarm(AlarmKind.TARGET_ON_NODE.of(alarm.about().names().getFirst(), node),
                        alarm.message(), alarm.since(), alarm.times()))));
        Stream<Alarm> nodes = answers.failures().entrySet().stream()
                .filter(failure -> !known.contains(AlarmKind.NODE_DOWN.of(failure.getKey())))
                .map(failure -> unknown("node " + failure.getKey(), "the node is starting, runs another release, or"
                        + " does not answer: " + failure.getValue()));
        // The silent node may be the leader of those groups, and has an alarm already.
        Stream<Alarm> groups = unanswered.stream()
                .filter(group -> answers.failures().isEmpty() && !known.contains(AlarmKind.GROUP_QUORUM.of(group)))
                .map(this::leaderless);
        all.addAll(gaps.sinceFirstSeen(Stream.concat(nodes, groups).toList()));
        return all;
    }

    /** Returns an alarm if this node has to answer for the cluster although it does not lead the root. */
    public List<Alarm> unlessRootLeader() {
        return leadsRoot() ? List.of() : List.of(leaderless(ROOT_GROUP));
    }

    /** Clears an alarm that other nodes have raised, after this node has removed its cause. */
    public void clearOnOtherNodes(AlarmSubject subject) {
        Peers.Answers<Boolean> _ = otherNodes.askAll(TIMEOUT, node -> node.clear(subject));
    }

    /** Clears the alarms that the new leader of a group raises again, and that this node could no longer clear. */
    public void onGroupLost() {
        book.activeAlarms().stream().filter(alarm -> AlarmOrigin.of(alarm.kind()) == AlarmOrigin.BUCKET_WORK)
                .map(Alarm::about).forEach(book::clear);
    }

    /** Returns the alarms that this node reports to the root's leader. */
    public List<Alarm> reportedByThisNode() {
        return new Local().report().alarms();
    }

    /** Returns this node's target outages, if it leads no group. */
    public List<Alarm> targetsOfFollower() {
        return peers.ledGroups().isEmpty()
                ? book.activeAlarms().stream().filter(alarm -> alarm.kind() == AlarmKind.TARGET).toList()
                : List.of();
    }

    private boolean leadsRoot() {
        return peers.ledGroups().containsKey(ROOT_GROUP);
    }

    private Alarm leaderless(int group) {
        return unknown("directory group " + group, "the group has no leader now; see: spillway cluster groups");
    }

    private Alarm unknown(String source, String why) {
        return new Alarm(AlarmKind.ALARMS_UNKNOWN.of(source), why, clock.instant(), 1);
    }

    private final class Local implements AlarmCalls {
        @Override
        public Report report() {
            book.versionsWithAlarms().stream().filter(version -> peers.isLedElsewhere(version.container()))
                    .forEach(book::clear);
            List<Integer> led = List.copyOf(peers.ledGroups().keySet());
            return new Report(Stream.concat(derivedOnThisNode.get().stream(), book.activeAlarms().stream())
                    .filter(alarm -> switch (AlarmOrigin.of(alarm.kind())) {
                        case ANY_NODE -> true;
                        case GROUP_LEADER, BUCKET_WORK -> !led.isEmpty();
                        case ROOT_LEADER -> false;
                    }).toList(), led, targetsOfFollower());
        }

        @Override
        public boolean clear(AlarmSubject subject) {
            book.clear(subject);
            return true;
        }
    }
}
