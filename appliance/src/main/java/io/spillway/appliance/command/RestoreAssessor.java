package io.spillway.appliance.command;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

import io.spillway.appliance.node.NodeRestore;
import io.spillway.appliance.node.RestoreProblems;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.AuditClaims;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.tiering.targets.PackCheck;

/** Turns what a restore or rehearsal has found into the verdict on one of its claims. */
record RestoreAssessor(NodeRestore.RestoreResult restored, Instant now) {
    Assessment assess(Claim claim) {
        Assessment assessment = claim.assess(now);
        for (Check check : claim.checks()) {
            assessment = assessment.with(check, result(check));
        }
        return assessment;
    }

    private Result result(Check check) {
        PackCheck.Coverage packs = restored.packs();
        Result allPacks = new Result.Passed(now, packs.packs(), packs.packs());
        if (check.equals(AuditClaims.BACKUPS)) {
            return restored.report().namespace().isPresent() && restored.report().notBrought().isEmpty()
                    ? new Result.Passed(now, 1, 1)
                    : new Result.Failed("the settings or a bucket have no usable backup");
        }
        if (check.equals(AuditClaims.COMPARED)) {
            return packs.unchecked().isEmpty()
                    ? allPacks
                    : new Result.Unknown(packs.unchecked().entrySet().stream()
                            .map(each -> "the packs of " + each.getKey() + " were not checked: " + each.getValue())
                            .collect(Collectors.joining("; ")) + ". Fix that, then rehearse again or audit the target");
        }
        if (check.equals(AuditClaims.INTACT)) {
            return restored.doubtful().isEmpty()
                    ? allPacks
                    : new Result.Failed("packs are missing or damaged in target "
                            + String.join(", ", restored.doubtful().keySet()));
        }
        if (check.equals(AuditClaims.NO_LOSS_YET)) {
            return AuditClaims.RESTORED.checks().stream().map(this::result)
                    .filter(result -> !(result instanceof Result.Passed)).findFirst()
                    .orElseGet(() -> new Result.Passed(now, 1, 1));
        }
        if (check.equals(AuditClaims.READ)) {
            return read(packs);
        }
        return check.equals(AuditClaims.NOTHING_LOST)
                ? losses(packs)
                : new Result.Unknown("there is no evidence that " + check.title());
    }

    private Result read(PackCheck.Coverage packs) {
        if (packs.unread().containsValue(restored.from())) {
            return new Result.Unknown(describeUnread(restored.from()));
        }
        // Nothing in an archive class can be read, which a note says.
        return new Result.Passed(now, packs.read(), packs.read() == 0 && packs.archived() > 0 ? 0 : packs.packs());
    }

    private Result losses(PackCheck.Coverage packs) {
        List<String> problems = RestoreProblems.of(restored);
        if (!problems.isEmpty()) {
            return new Result.Failed("the report names " + Plural.count(problems.size(), "problem"));
        }
        return packs.unread().values().stream().sorted().findFirst()
                .<Result>map(target -> new Result.Unknown(describeUnread(target)))
                .orElseGet(() -> new Result.Passed(now, 1, 1));
    }

    private static String describeUnread(String target) {
        return "some packs in target " + target + " could not be checked; the target must answer at the location that"
                + " the appliance knew, and the recovery key must open it";
    }
}
