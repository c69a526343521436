package io.spillway.appliance.survey;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.Group;
import io.spillway.admin.SurveyAnswer.Scenario;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.yaml.Problem;
import io.spillway.share.offload.DueFiles;
import io.spillway.share.smb.SmbTree;
import io.spillway.share.survey.FileSum;
import io.spillway.share.survey.ShareSurvey;
import io.spillway.share.survey.SurveyedTree;
import io.spillway.tiering.TierException;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;

/** Validates a survey's request, walks the share and prices what is due. */
public final class Surveyor {

    private static final List<String> THRESHOLD_NAMES = List.of("90 days", "1 year", "3 years");
    private static final int MAX_POLICY_NAME_LENGTH = 63;

    private final SurveyRequest request;
    private final Instant asOf;
    private final SurveyPricing pricing;
    private final Optional<Policy> policy;
    private final String bucket;
    private final ElapsedFact elapsedFact;
    private final List<String> excludes;

    public Surveyor(SurveyRequest request, PriceBooks books, Instant asOf) throws Refused, TierException {
        this.request = request;
        this.asOf = asOf;
        pricing = new SurveyPricing(request, books, asOf);
        policy = request.policy() == null ? Optional.empty() : Optional.of(parse(request.policy(), pricing));
        elapsedFact = Objects.equals(request.ignoreAccessTimes(), true) ? ElapsedFact.AGE : ElapsedFact.IDLE;
        excludes = Optional.ofNullable(request.exclude()).orElse(List.of()).stream().filter(Objects::nonNull).toList();
        bucket = Optional.ofNullable(request.bucket())
                .or(() -> policy.map(given -> given.applies().containers().getFirst().toString())).orElse("archive");
        if (request.bucket() != null && !bucket.matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
            throw new Refused("\"" + bucket + "\" is not a bucket name; use 3 to 63 of a-z 0-9 . -");
        }
        if (policy.isPresent() && elapsedFact == ElapsedFact.AGE) {
            throw new Refused("a policy decides itself whether to ignore access times; write object.age in its rules");
        }
        if (request.bucket() != null
                && policy.filter(given -> !given.applies().covers(given.applies().account(), bucket)).isPresent()) {
            throw new Refused("the policy does not apply to bucket " + bucket + "; name one of its buckets");
        }
    }

    private static Policy parse(String text, SurveyPricing pricing) throws Refused {
        return switch (new PolicyChecker().check(text, pricing.targetPrices())) {
            case CheckResult.Accepted(Policy accepted) -> accepted;
            case CheckResult.Rejected(List<Problem> problems) ->
                throw new Refused(problems.getFirst().render("policy", text).strip());
        };
    }

    /**
     * Surveys a folder.
     *
     * @param ownFolders the appliance's folders, which are left out
     * @param progress receives the number of files so far, and may stop the survey by throwing
     */
    public SurveyAnswer survey(Path folder, Set<Path> ownFolders, LongConsumer progress)
            throws TransferException, InterruptedException {
        try {
            return survey(SurveyedTree.of(folder, excludes, ownFolders), progress);
        } catch (IOException e) {
            throw new Refused("cannot read the folder " + folder + " (" + FileErrors.reason(e)
                    + "); check that the share is mounted, and that this user may read it");
        }
    }

    /** Surveys a folder on an SMB server, and closes the connection. */
    public SurveyAnswer survey(SmbTree server, LongConsumer progress) throws TransferException, InterruptedException {
        try (server) {
            return survey(SurveyedTree.of(server, excludes), progress);
        } catch (IOException e) {
            throw new Refused(SmbTree.describeFailure(server.address(), e));
        }
    }

    private SurveyAnswer survey(SurveyedTree share, LongConsumer progress)
            throws IOException, TransferException, InterruptedException {
        var survey = new ShareSurvey(share, policy.map(given -> new DueFiles(List.of(new PolicyVersion(given, 1)),
                given.applies().account(), bucket, "", asOf)), elapsedFact, asOf);
        survey.run(progress);
        return toAnswer(share.name(), survey);
    }

    private SurveyAnswer toAnswer(String folder, ShareSurvey survey) {
        // The suggestion is the longest threshold that frees half of the share, or all that any threshold frees.
        int suggested = IntStream.range(0, survey.scenarioCount()).filter(index -> survey.freedBytes(index) > 0
                && survey.freedBytes(index) >= Math.min(survey.usedBytes() / 2, survey.freedBytes(0))).max().orElse(0);
        Function<List<FileSum>, List<Group>> groups = sums -> sums.stream()
                .map(sum -> new Group(sum.name(), sum.files(), sum.bytes(), sum.dueBytes(suggested))).toList();
        List<String> notes = new ArrayList<>(survey.notes());
        if (elapsedFact == ElapsedFact.AGE) {
            notes.add("Access times were ignored: idle time counts from each file's last change.");
        }
        if (policy.filter(given -> given.rules().stream().anyMatch(rule -> rule.pressure() != null)).isPresent()) {
            notes.add("Rules on the appliance's capacity select no file of a share.");
        }
        notes.addAll(pricing.describeAssumptions());
        return new SurveyAnswer(folder, asOf, survey.total().files(), survey.total().bytes(), survey.usedBytes(),
                groups.apply(survey.byIdleTime()), groups.apply(survey.byTopFolder()), groups.apply(survey.byOwner()),
                groups.apply(survey.byType()), groups.apply(survey.coldFolders(suggested)),
                IntStream.range(0, survey.scenarioCount()).mapToObj(index -> toScenario(survey, index)).toList(),
                suggested, survey.findAccessTimeProblem().filter(_ -> elapsedFact == ElapsedFact.IDLE)
                        .map(problem -> "Access times cannot be trusted: " + problem).orElse(null),
                survey.snapshotFolderCount(), survey.unreadableCount(), survey.errors(), notes);
    }

    private Scenario toScenario(ShareSurvey survey, int index) {
        List<FileSum> due = survey.dueBySize(index);
        long files = due.stream().mapToLong(FileSum::files).sum();
        long bytes = survey.total().dueBytes(index);
        String name = policy.map(given -> "policy " + given.name())
                .orElse((elapsedFact == ElapsedFact.IDLE ? "idle " : "unchanged ") + THRESHOLD_NAMES.get(index));
        return new Scenario(name, Objects.requireNonNullElseGet(request.policy(), () -> suggestPolicy(index)),
                files, bytes, survey.freedBytes(index),
                pricing.uploadSeconds(files, bytes), pricing.quote(due, survey.freedBytes(index)));
    }

    private String suggestPolicy(int index) {
        String name = "offload-" + bucket.replace('.', '-');
        return """
                apiVersion: spillway/v1
                policy: %s
                applies: { containers: [%s] }
                rules:
                  - name: cold files
                    when: %s > days(%d)
                    then: { tier: %s }
                """.formatted(name.substring(0, Math.min(name.length(), MAX_POLICY_NAME_LENGTH)),
                Facts.quoted(bucket), elapsedFact.written(), ShareSurvey.THRESHOLD_DAYS.get(index),
                Facts.quoted(Objects.requireNonNullElse(request.target(), "cold")));
    }
}
