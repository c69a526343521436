package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.SurveyAnswer;
import io.spillway.appliance.survey.SurveyRequest;
import io.spillway.appliance.survey.Surveyor;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.RateConverter;
import io.spillway.cli.survey.SurveyText;
import io.spillway.cli.text.Progress;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.dashboard.offload.SurveyPage;
import io.spillway.policy.price.PriceBooks;
import io.spillway.share.smb.SmbAddress;
import io.spillway.share.smb.SmbTree;
import io.spillway.tiering.cost.price.BillRequest;
import io.spillway.transfer.TransferException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(name = "survey", description = {"Shows how much of a share is cold, and what offloading it would cost.",
        "Needs no appliance and no cloud account. Reads only metadata, and changes no file's access time."},
        footer = {"%nExamples:", "  spillway policy survey /mnt/share --local-cost 20 --html survey.html",
                "  spillway policy survey /mnt/share --write-policy offload.yaml",
                "  spillway policy survey /mnt/share --policy offload.yaml --json"})
final class PolicySurveyCommand extends ConsoleCommand implements Callable<Integer> {

    @Parameters(paramLabel = "DIR",
            description = "The share: smb://SERVER/SHARE[/FOLDER], or any folder of this machine.")
    private String folder = "";

    @Option(names = "--policy", paramLabel = "FILE",
            description = "Count what this policy would tier, instead of files idle for 90 days, 1 year and 3 years.")
    private Optional<Path> policy = Optional.empty();

    @Option(names = "--write-policy", paramLabel = "FILE", description = "Write the suggested policy to a new file.")
    private Optional<Path> policyOutput = Optional.empty();

    @Option(names = "--bucket", paramLabel = "NAME",
            description = "The bucket that will receive the files; default: the policy's first, or archive.")
    private Optional<String> bucket = Optional.empty();

    @Option(names = "--target", paramLabel = "NAME", description = "The suggested policy's target; default: cold.")
    private Optional<String> target = Optional.empty();

    @Option(names = "--html", paramLabel = "FILE", description = "Also write a self-contained page with charts.")
    private Optional<Path> html = Optional.empty();

    @Option(names = "--exclude", paramLabel = "PATTERN", description = "Leave out these names, as an import does.")
    private List<String> excludes = new ArrayList<>();

    @Option(names = "--ignore-access-times", description = "Count idle time from each file's last change.")
    private boolean ignoreAccessTimes;

    @Option(names = "--local-cost", paramLabel = "AMOUNT",
            description = "The file server's cost per TiB-month, to show the saving.")
    private Optional<Double> localCost = Optional.empty();

    @Option(names = "--speed", paramLabel = "RATE", converter = RateConverter.class,
            description = "The upload bandwidth, in bytes per second; default: 100MB.")
    private Optional<Long> speed = Optional.empty();

    @Option(names = "--location", paramLabel = "PLACE",
            description = "A PROVIDER:REGION:CLASS to price; default: one class each of AWS, Azure and B2.")
    private List<String> locations = new ArrayList<>();

    @Option(names = "--prices", paramLabel = "FILE", description = "A price book that adds or overrides prices.")
    private Optional<Path> prices = Optional.empty();

    @Mixin
    private final SmbOptions smb = new SmbOptions();

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        checkOutputs();
        SurveyAnswer survey = survey();
        answer.print(answer.json() ? AdminClient.write(survey) : "", () -> SurveyText.format(survey));
        if (html.isPresent()) {
            String summary = SurveyText.describeShare(survey) + " " + SurveyText.describeSuggestion(survey);
            var page = new SurveyPage(survey, summary, SurveyText.scenarioRows(survey), SurveyText.priceRows(survey));
            write(html.get(), page.render());
        }
        if (policyOutput.isPresent()) {
            write(policyOutput.get(), survey.suggestedScenario().policy(), StandardOpenOption.CREATE_NEW);
        }
        return answer.concludeQuietly(CommandClaims.report(survey.unreadable() == 0,
                Plural.count(survey.unreadable(), "path") + " could not be read"));
    }

    /** A walk can take hours, so a mistake in an output's name is reported before it. */
    private void checkOutputs() throws RefusedException {
        if (policyOutput.isPresent() && policy.isPresent()) {
            throw new ParameterException(spec.commandLine(), "give either --policy or --write-policy");
        }
        if (policyOutput.isPresent() && Files.exists(policyOutput.get())) {
            throw new RefusedException(policyOutput.get() + " exists already; name a new file for the policy");
        }
        for (Path file : Stream.concat(html.stream(), policyOutput.stream()).toList()) {
            if (Files.isDirectory(file) || !Files.isWritable(Files.exists(file) ? file : file.resolveSibling("."))) {
                throw new RefusedException("cannot write " + file + "; name a file in a folder that you may change");
            }
        }
    }

    private SurveyAnswer survey() throws Exception {
        var request = new SurveyRequest(folder,
                policy.isPresent() ? PolicyFile.read(policy.get()).format() : null, bucket.orElse(null),
                target.orElse(null), excludes, ignoreAccessTimes, locations, localCost.orElse(null),
                speed.orElse(null), null);
        PriceBooks books = prices.isPresent()
                ? BillRequest.addPriceBook(PriceBooks.builtIn(), PricesCommand.text(prices.get()))
                : PriceBooks.builtIn();
        try (var progress = new Progress(err())) {
            var surveyor = new Surveyor(request, books, Instant.now());
            LongConsumer counter = files -> progress.update("Surveying: " + Plural.count(files, "file") + " so far");
            Optional<SmbAddress> address = smb.parseAddress(folder);
            return address.isPresent()
                    ? surveyor.survey(connect(address.get()), counter)
                    : surveyor.survey(Path.of(folder), Set.of(), counter);
        } catch (TransferException | InvalidPathException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }

    private SmbTree connect(SmbAddress address) throws RefusedException {
        try {
            return SmbTree.connect(address, smb.readCredentials()
                    .orElseThrow(() -> new RefusedException("an smb:// address needs --credentials FILE")));
        } catch (IOException e) {
            throw new RefusedException(SmbTree.describeFailure(address, e));
        }
    }

    private void write(Path file, String text, StandardOpenOption... options) throws RefusedException {
        try {
            Files.writeString(file, text, options);
        } catch (IOException e) {
            throw new RefusedException("cannot write " + file + " (" + FileErrors.reason(e) + ")");
        }
        answer.printNotice("Wrote " + file + ".");
    }
}
