package io.spillway.tier.audit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.backup.ClusterFolders;

/** Raises one audit alarm per cause and target, however many objects are affected. */
final class AuditAlarms {
    private final AlarmBook book;
    private final ClusterId cluster;
    /** The last message of each subject, so that an alarm is raised again only when it changes. */
    private final Map<AlarmSubject, String> lastMessages = new HashMap<>();

    AuditAlarms(AlarmBook book, ClusterId cluster) {
        this.cluster = cluster;
        this.book = book;
    }

    /** Raises alarms for the current findings, and clears the others. */
    void updateAlarms(String target, List<FaultSummary> troubles, AuditReport report) {
        for (Cause cause : Cause.values()) {
            updateAlarms(switch (cause) {
                case MISSING -> AlarmKind.OBJECTS_MISSING.of(target);
                case ALTERED -> AlarmKind.OBJECTS_ALTERED.of(target);
                case ARCHIVED -> AlarmKind.OBJECTS_ARCHIVED.of(target);
            }, troubles.stream().filter(trouble -> trouble.cause() == cause).findFirst()
                    .map(trouble -> message(trouble, target)));
        }
        updateAlarms(AlarmKind.OBJECTS_MOVED_AGAIN.of(target), formatIfNonZero(report, Figure.MOVED_ANEW,
                "missing or altered there: %s. The bytes are still here too, so they move again. The first is"
                        + " %s. Find out who changes the target"));
        updateAlarms(AlarmKind.OBJECTS_REPAIRED.of(target), formatIfNonZero(report, Figure.REPAIRED,
                "missing or altered in one target of their pair: %s. They were repaired from the other. The"
                        + " first is %s. Find out who changes the target"));
        updateAlarms(AlarmKind.OBJECTS_LOCKED.of(target), formatIfNonZero(report, Figure.LOCKED,
                "the target keeps %s locked for longer than tier.erase-within, such as %s. What you delete"
                        + " of them stays"
                        + " there, and you pay for it. Lift the locks, or raise tier.erase-within; then run: spillway"
                        + " target audit "
                        + target));
        updateAlarms(AlarmKind.ORPHANED_OBJECTS.of(target), formatIfNonZero(report, Figure.UNOWNED,
                "nothing here refers to %s that Spillway once wrote, such as %s. They may be the only copy of data"
                        + " that a restore or a failover left behind, so Spillway keeps them. "
                        + orphanAdvice(target, report)));
        updateAlarms(AlarmKind.FOREIGN_OBJECTS.of(target), formatIfNonZero(report, Figure.FOREIGN,
                "another program has put %s there, such as %s. Spillway leaves them alone; give it a"
                        + " prefix of its own"));
    }

    private String orphanAdvice(String target, AuditReport report) {
        return Optional.ofNullable(report.examples().get(Figure.UNOWNED)).map(CloudKey::new).flatMap(ClusterFolders::of)
                .filter(writer -> !writer.equals(cluster))
                .map(former -> "To read the former owner's buckets: spillway backup restore --from " + target
                        + " --former-owner " + former)
                .orElse("To see what they hold, follow \"Orphans\" in the recovery manual");
    }

    /**
     * Raises or clears the alarm for a blocked audit.
     *
     * @param why the cause; empty if the audit can continue
     */
    void reportBlocked(String target, Optional<String> why) {
        updateAlarms(AlarmKind.AUDIT_BLOCKED.of(target), why.map(reason -> "cannot finish: " + reason
                + ". It is retried automatically; until then, missing or altered objects there go undetected"));
    }

    /** Raises or clears the alarm for a request budget that is too small for the target. */
    void reportShortfall(String target, Optional<Long> neededRequests) {
        updateAlarms(AlarmKind.AUDIT_BUDGET.of(target),
                neededRequests.map(needed -> "the budget does not pay for a complete"
                        + " listing each week, so missing objects are found late. Raise tier.audit-requests"
                        + " to at least "
                        + needed));
    }

    private static String message(FaultSummary trouble, String target) {
        String needed = "%s hold%s bytes of %s of yours; spillway object lost names those that are nowhere else"
                .formatted(trouble.objects() == 1 ? "It" : "They", trouble.objects() == 1 ? "s" : "",
                        formatCount(trouble.versions(), "object"));
        String message = switch (trouble.cause()) {
            case MISSING ->
                "%s gone from there, such as %s. %s. Put back what you can, then run: spillway target audit %s";
            case ALTERED ->
                "%s not what Spillway wrote, such as %s. %s. Put back what you can, then run: spillway target audit %s";
            case ARCHIVED ->
                "%s in an archive class, such as %s, and cannot be read. %s. Restore them there, remove the"
                        + " rule that moved"
                        + " them, then run: spillway target audit %s";
        };
        return message.formatted(formatCount(trouble.objects(), "remote object") + (trouble.objects() == 1
                ? " is"
                : " are"),
                trouble.example(), needed, target)
                + trouble.remedy().map(remedy -> ". At least one is not lost yet: " + remedy).orElse("");
    }

    private static Optional<String> formatIfNonZero(AuditReport report, Figure figure, String message) {
        long number = report.count(figure);
        return number == 0
                ? Optional.empty()
                : Optional.of(message.formatted(formatCount(number, "object"), report.examples().get(figure)));
    }

    private static String formatCount(long number, String thing) {
        return "%,d %s%s".formatted(number, thing, number == 1 ? "" : "s");
    }

    private synchronized void updateAlarms(AlarmSubject subject, Optional<String> message) {
        if (message.isEmpty()) {
            lastMessages.remove(subject);
            book.clear(subject);
        } else if (!message.get().equals(lastMessages.put(subject, message.get()))) {
            book.raise(subject, message.get());
        }
    }
}
