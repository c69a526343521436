package io.spillway.appliance.command;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BillAnswer;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.tiering.BillReport;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.dashboard.policy.BillPage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "simulate", description = {
        "Estimates a policy's cost over the next twelve months, without changing anything.",
        "Scans all objects, here or in another system's inventory, and itemizes easily overlooked charges."},
        footer = {
                "%nExamples:", "  spillway policy simulate archive.yaml --local-cost 20",
                "  spillway policy simulate archive.yaml --target cold=aws:us-east-1:GLACIER_IR --read-rate 5%%",
                "  spillway policy simulate archive.yaml --inventory objects.csv --target cold=b2:us-west:standard",
                "  spillway policy simulate archive.yaml --html > bill.html"})
final class PolicySimulateCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The policy.")
    private Path file = Path.of("");

    @Mixin
    private final BillOptions options = new BillOptions();

    @Option(names = "--html", description = "Print the estimate as a self-contained HTML page.")
    private boolean html;

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        PolicyFile policy = PolicyFile.read(file);
        BillAnswer bill = options.estimate(policy, err());
        BillReport report = new BillReport(bill);
        if (html) {
            out().print(toPage(report).render());
            out().flush();
        } else {
            answer.print(AdminClient.write(bill), report::text);
        }
        return answer.concludeQuietly(bill.verdict());
    }

    private static BillPage toPage(BillReport report) {
        List<BillPage.Figure> figures = report.figures().stream()
                .map(figure -> new BillPage.Figure(figure.sentence(), figure.caveats())).toList();
        return new BillPage(report.bill(), figures, report.ruleRows(), report.comparisonCaption(), report.offerRows(),
                report.monthStarts(), report.formatPriceSources());
    }
}
