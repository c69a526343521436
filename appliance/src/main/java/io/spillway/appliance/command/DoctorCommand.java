package io.spillway.appliance.command;

import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.appliance.command.ServeCommand.ConfigurationOptions;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.doctor.Doctor;
import io.spillway.appliance.doctor.Doctor.Finding;
import io.spillway.appliance.doctor.Doctor.Severity;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.RunFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "doctor", description = {
        "Checks the installation for problems and suggests remedies.",
        "Checks the configuration, clock, disks, certificates, file permissions, open-file limit, and the"
                + " alarms of a running appliance. Run it on the node itself, with the same configuration as serve.",
        "Exit code: 0 healthy, 4 warnings, 1 failures."},
        footer = {"%nExamples:",
                "  spillway node doctor", "  spillway node doctor --config /etc/spillway/spillway.yaml --json"})
final class DoctorCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private final ConfigurationOptions options = new ConfigurationOptions();
    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    @Override
    public Integer call() throws Exception {
        Configuration configuration = options.builder().build();
        Optional<RunFile> running = RunFile.read(configuration.node().data())
                .filter(run -> ProcessHandle.of(run.process()).isPresent());
        List<Finding> findings = new ArrayList<>(
                new Doctor(configuration, Clock.systemUTC()).examine(running.map(RunFile::process)));
        if (running.isPresent()) {
            findings.addAll(fetchAlarmFindings(configuration, running.get()));
        } else {
            findings.add(new Finding(Severity.WARNING, "the appliance is not running, so its targets were not checked",
                    "start it: spillway serve"));
        }
        List<FindingLine> lines = findings.stream().map(
                finding -> new FindingLine(finding.grade().name().toLowerCase(Locale.ROOT), finding.what(),
                        finding.remedy()))
                .toList();
        answer.print(AdminClient.write(lines), () -> formatFindings(findings));
        Severity worst = findings.stream().map(Finding::grade).max(Severity::compareTo).orElse(Severity.OK);
        return answer.concludeQuietly(CommandClaims.HEALTHY.assess(Instant.now())
                .require(CommandClaims.NO_FAILURE, worst != Severity.FAILURE, "something is broken; see the findings")
                .require(CommandClaims.NO_WARNING, worst == Severity.OK, "see the warnings"));
    }

    /** Returns the running appliance's alarms as findings. */
    private static List<Finding> fetchAlarmFindings(Configuration configuration, RunFile running)
            throws CredentialsException {
        Secret token = AdminToken.read(configuration.node().data());
        try (AdminClient client = AdminClient.at(running.admin(), token, running.certificate())) {
            StatusAnswer status = client.call(ClusterCalls.status());
            List<Finding> findings = new ArrayList<>(retentionGaps(client));
            if (status.alarms().isEmpty()) {
                findings.add(new Finding(Severity.OK, "the appliance runs and has no alarms", ""));
            }
            status.alarms().forEach(alarm -> findings.add(new Finding(Severity.FAILURE,
                    "alarm since " + alarm.since() + ": " + alarm.subject() + ": " + alarm.message(),
                    alarm.remedy() + ": " + running.admin() + alarm.link())));
            return List.copyOf(findings);
        } catch (UnreachableException | RefusedException e) {
            return List.of(new Finding(Severity.FAILURE, "the appliance runs and does not answer: " + e.getMessage(),
                    "look at its log; if it stays so, restart it"));
        }
    }

    private static List<Finding> retentionGaps(AdminClient client) throws UnreachableException {
        try {
            return Stream
                    .of(client.call(TargetCalls.retentionGaps()))
                    .map(gap -> new Finding(Severity.WARNING, gap.what(), gap.remedy())).toList();
        } catch (RefusedException e) {
            return List.of(new Finding(Severity.WARNING, "the object lock of targets was not checked: "
                    + e.getMessage(),
                    "run this again"));
        }
    }

    private static String formatFindings(List<Finding> findings) {
        StringBuilder text = new StringBuilder();
        for (Finding finding : findings) {
            String mark = switch (finding.grade()) {
                case OK -> "ok       ";
                case WARNING -> "WARNING  ";
                case FAILURE -> "BROKEN   ";
            };
            text.append(Paragraph.of(mark, finding.what()));
            if (!finding.remedy().isEmpty()) {
                text.append(Paragraph.of("         do: ", finding.remedy()));
            }
        }
        return text.toString();
    }

    /** A finding as programs read it. */
    @Serdeable
    record FindingLine(String grade, String what, String remedy) {}
}
