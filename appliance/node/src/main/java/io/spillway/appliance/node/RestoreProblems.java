package io.spillway.appliance.node;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.cluster.api.restore.RebuildResult.Finding;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tiering.targets.TargetRequest;

/** Describes what a restore could not recover, with remedies. */
public final class RestoreProblems {
    private RestoreProblems() {}

    public static List<String> of(NodeRestore.RestoreResult restored) {
        RestoreReport report = restored.report();
        RebuildResult rebuilt = report.rebuilt();
        List<String> problems = new ArrayList<>();
        if (rebuilt.totals().lost() > 0) {
            problems.add(
                    "the bytes of %s (%s), which were on the lost node only, or were deleted since the backup"
                            .formatted(Plural.count(rebuilt.totals().lost(), "object"),
                                    new DataSize(rebuilt.totals().lostBytes()))
                            + "; their names are in "
                            + restored.lostList().map(Object::toString).orElse("no file")
                            + (rebuilt.containers().stream().flatMap(bucket -> bucket.protection().stream())
                                    .anyMatch(how -> how.fellBack() > 0)
                                            ? ". Those written after a recovery point are left out; any others are"
                                            : "; they are")
                            + " listed, and reading one answers 503"
                            + report.reach().formerOwners().stream().findFirst()
                                    .map(owner -> ". Those that a former owner had tiered can still be read: before you"
                                            + " overwrite or delete any, restore with --former-owner " + owner)
                                    .orElse(""));
        }
        if (rebuilt.totals().abortedUploads() > 0) {
            problems.add(Plural.count(rebuilt.totals().abortedUploads(), "multipart upload")
                    + ", whose parts are lost; clients must start each upload again");
        }
        report.unusable().forEach(copy -> problems
                .add("copy " + copy.key() + " in target " + copy.target() + " cannot be used: " + copy.reason()
                        + (copy.key().startsWith(report.cluster() + "/")
                                ? ""
                                : "; it is a former owner's, and may need --former-recovery-key FILE")));
        report.notBrought().forEach(container -> problems.add(
                "bucket " + container + ", which has no usable backup; its backups remain in the target"));
        if (report.namespace().isEmpty()) {
            problems.add(
                    "the namespace, of which there is no good copy; buckets are listed by their own files, and their"
                            + " storage policies, accounts without objects, access keys, targets and"
                            + " policies are gone");
        }
        rebuilt.findings().stream()
                .filter(finding -> !(finding instanceof Finding.Removed) && !isNote(finding))
                .map(RestoreProblems::describeFinding).forEach(problems::add);
        if (!rebuilt.dropped().accessKeys().isEmpty()) {
            problems.add(
                    "%s, encrypted with the lost master key; create new keys with: spillway key"
                            .formatted(Plural.count(rebuilt.dropped().accessKeys().size(), "access key"))
                            + " create --account NAME");
        }
        List<String> uncertain = inheritedFindings(report).filter(bucket -> !bucket.certain())
                .map(bucket -> bucket.name().value()).toList();
        if (!uncertain.isEmpty()) {
            problems.add(
                    "a former owner's list of buckets, which may need --former-recovery-key FILE; these were restored,"
                            + " although it may have deleted them: " + String.join(", ", uncertain));
        }
        report.reach().unread().forEach((target, reason) -> problems.add("any newer backups in target " + target
                + ", which was neither read nor fenced: " + reason
                + ". Restore again when it can be read"
                + (report.reach().fenced().isEmpty()
                        ? ""
                        : ", or give those backups up: spillway target take-over " + target)));
        report.reach().emptied().forEach(target -> problems.add("any newer backups in target " + target
                + ", which holds objects but no backup. If they were deleted, put them back and restore again;"
                + " otherwise look for"
                + " orphans: spillway target audit " + target));
        restored.doubtful()
                .forEach((target, buckets) -> buckets.forEach(bucket -> problems.add("objects of bucket " + bucket
                        + " whose packs are missing or damaged in target " + target
                        + "; to name them, run spillway target audit " + target + ", then spillway object lost")));
        report.reach().lost()
                .forEach((target, owner) -> problems
                        .add("what cluster " + owner + " has written since it took over target " + target
                                + "; to restore that cluster, use --from " + target));
        for (StateKind kind : rebuilt.dropped().kinds()) {
            if (kind != StateKind.ACCESS_KEYS && kind != StateKind.TARGET_CREDENTIALS) {
                problems.add(kind.title() + ", encrypted with the lost master key; " + (kind == StateKind.FUNCTIONS
                        ? "they may have masked or refused requests, so their accounts' buckets refuse GET and PUT"
                                + " until you deploy or remove each one: spillway function list"
                        : "set up again what you need, or restore with --master-key"));
            }
        }
        addTargetProblems(restored, problems);
        return problems;
    }

    private static boolean isNote(Finding finding) {
        return finding instanceof Finding.Inherited || finding instanceof Finding.DeletedCopy;
    }

    private static Stream<Finding.Inherited> inheritedFindings(RestoreReport report) {
        return report.rebuilt().findings().stream().filter(Finding.Inherited.class::isInstance)
                .map(Finding.Inherited.class::cast);
    }

    /** Why the recovery point in a bucket's backup does not hold. */
    public static Optional<String> withdrawalReason(NodeRestore.RestoreResult restored,
            RebuildResult.Container bucket) {
        return restored.doubtful().entrySet().stream()
                .filter(target -> target.getValue().contains(bucket.name().value())).findFirst()
                .map(target -> "some of its packs are missing or damaged in target " + target.getKey())
                .or(() -> Optional.ofNullable(restored.packs().unread().get(bucket.ref()))
                        .map(target -> "some of its objects are only in target " + target + ", which was not read"));
    }

    private static String describeProtection(NodeRestore.RestoreResult restored, RebuildResult.Container bucket,
            RebuildResult.Protected how) {
        RebuildResult rebuilt = restored.report().rebuilt();
        // Another bucket's loss may be the segments of this one's large objects.
        boolean losses = rebuilt.totals().lost() > 0 || !restored.doubtful().isEmpty()
                || !restored.packs().unread().isEmpty()
                || rebuilt.findings().stream().anyMatch(Finding.WithoutFile.class::isInstance);
        return "bucket " + bucket.name()
                + withdrawalReason(restored, bucket).map(" is incomplete: "::concat).or(() -> how.recoveryPoint()
                        .map(point -> " has every write before " + point.truncatedTo(ChronoUnit.SECONDS)
                                + ", except held ones" + (losses ? " and any that need what is not restored" : "")
                                + (how.fellBack() > 0 ? ", and no later write" : "")))
                        .orElse(" has no recovery point, so it comes from its newest backup, and may have writes"
                                + " without earlier ones" + (how.fellBack() == 0
                                        ? ""
                                        : "; in " + Plural.count(how.fellBack(), "key")
                                                + ", the earlier content is back"))
                + (how.laterWrites() == 0
                        ? ""
                        : ". " + Plural.count(how.laterWrites(), "later write", "is", "are")
                                + " set aside; see: spillway"
                                + " bucket later-writes list " + bucket.name().localName());
    }

    /** Names the buckets that no target protected, and that therefore have no recovery point. */
    private static Optional<String> describeUnprotected(RebuildResult rebuilt) {
        List<String> names = rebuilt.containers().stream().filter(bucket -> bucket.protection().isEmpty())
                .map(bucket -> bucket.name().value()).toList();
        return names.stream().findFirst().map(first -> (names.size() == 1
                ? "bucket " + first + " has no recovery point, so it comes"
                : "%,d buckets, such as %s, have no recovery point, so each comes".formatted(names.size(), first))
                + " from its newest backup");
    }

    /** Returns informational notes that indicate no data loss. */
    public static List<String> notes(NodeRestore.RestoreResult restored) {
        RestoreReport report = restored.report();
        List<String> notes = new ArrayList<>(Stream.concat(
                report.rebuilt().findings().stream().filter(RestoreProblems::isNote)
                        .map(RestoreProblems::describeFinding),
                report
                        .reach().formerOwners()
                        .stream()
                        .map(owner -> "to read the buckets as a former owner left them, restore with --former-owner "
                                + owner))
                .toList());
        report.reach().plainSettings()
                .ifPresent(target -> notes.add("the newest settings come from the unencrypted target " + target
                        + " and are not authenticated; if others can write there, review accounts, targets"
                        + " and policies"));
        report.rebuilt().containers()
                .forEach(bucket -> bucket.protection().map(how -> describeProtection(restored, bucket, how))
                        .ifPresent(notes::add));
        describeUnprotected(report.rebuilt()).ifPresent(notes::add);
        if (restored.packs().archived() > 0) {
            notes.add(Plural.count(restored.packs().archived(), "pack", "was", "were")
                    + " found but not read, because an archive class needs a retrieval first");
        }
        restored.view().ifPresent(view -> notes.add(view.notice()));
        if (restored.view().isPresent()
                && report.rebuilt().findings().stream().anyMatch(Finding.WithoutFile.class::isInstance)) {
            notes.add("a bucket without a copy may have later backups; try a later --as-of, or none");
        }
        if (restored.paired()) {
            notes.add("the other site may be newer, so this one refuses writes until: spillway site remove");
        }
        return notes;
    }

    private static void addTargetProblems(NodeRestore.RestoreResult restored, List<String> problems) {
        Set<String> reported = new HashSet<>();
        restored.missingTargets().forEach(target -> {
            reported.add(target.name());
            problems.add("target " + target.name() + ", which holds bytes of "
                    + Plural.count(target.versions(), "object")
                    + "; add it again with its credentials: spillway target add " + target.name()
                    + takeoverAdvice(restored.report(), target.name()));
        });
        restored.report().rebuilt().dropped().targets().keySet().stream()
                .filter(name -> !reported.contains(name) && !name.equals(restored.from()))
                .forEach(name -> problems
                        .add("target " + name
                                + ", whose credentials were encrypted with the lost master key; add it again:"
                                + " spillway target add "
                                + name + takeoverAdvice(restored.report(), name)));
    }

    /** Adding a target does not fence the lost node there. Another site's target is not to be taken. */
    private static String takeoverAdvice(RestoreReport report, String target) {
        return report.reach().fenced().isEmpty()
                || TargetRequest.isReadOnly(report.rebuilt().dropped().targets().getOrDefault(target, Map.of()))
                        ? ""
                        : ". It may hold newer backups. To give those up and fence the lost node there, then run:"
                                + " spillway target take-over "
                                + target;
    }

    private static String describeFinding(Finding finding) {
        return switch (finding) {
            case Finding.Inherited(var account, var name, var owner, var _) ->
                "bucket " + name + " of account " + account + " comes from the former owner " + owner
                        + "; review its permissions and lifecycle rules";
            case Finding.NameTaken(var account, var name, var owner) ->
                "the former owner's bucket " + name + " of account " + account
                        + ", whose name another bucket has now; to read it, restore with --former-owner " + owner;
            case Finding.StaleCopy(var account, var name, var owner) ->
                "the former owner's changes to bucket " + name + " of account " + account
                        + ", whose replication had ended or was incomplete; to read them, restore with --former-owner "
                        + owner;
            case Finding.DeletedCopy(var account, var name, var owner) -> "bucket " + name + " of account "
                    + account
                    + " was deleted after the takeover and stays deleted. The former owner was not replicating it,"
                    + " and may have had other objects; to read them, restore with --former-owner " + owner;
            case Finding.NotInherited(var account, var name, var owner) -> "bucket " + name + " of account " + account
                    + ", which only the former owner " + owner
                    + " had, and of which no backup can be read; to give it up, create it again";
            case Finding.WithoutFile(var _, var account, var name) -> "bucket " + name + " of account " + account
                    + ", of which there is no copy; it answers 503 and holds its name";
            case Finding.WithoutRow(var _, var account, var name) -> "the settings of bucket " + name
                    + " of account "
                    + account + ", which is newer than the namespace's copy; its storage policy is the namespace's";
            case Finding.Superseded(var _, var account, var name) -> "an emptied former bucket " + name
                    + " of account " + account + ", whose name was reused; what is left of it is collected";
            case Finding.LeftOut(var container, var account, var name) ->
                "bucket " + name + " (reference " + container
                        + " of account " + account
                        + "), which claims a name that another one has; it is left in the target";
            case Finding.Removed(var _, var account, var name) ->
                "bucket " + name + " of account " + account + ", which had been removed";
        };
    }
}
