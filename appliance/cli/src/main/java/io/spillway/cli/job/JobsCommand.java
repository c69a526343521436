package io.spillway.cli.job;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.JobAnswer;
import io.spillway.admin.JobAnswer.NodeRun;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.SizeConverter;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "jobs", description = {"Shows and controls the background repair, scrub, balance and encryption jobs.",
        "\"repair\" rebuilds missing replicas and fragments, and moves misplaced ones.",
        "\"verify\" scrubs every chunk, by default monthly, and replaces damaged ones.",
        "\"balance\" fills new disks and nodes, by default at 50 MiB/s.",
        "\"encrypt\" encrypts existing objects, if encryption.existing is set."},
        synopsisSubcommandLabel = "[pause | resume | pace]", footer = {
                "%nExamples:", "  spillway jobs", "  spillway jobs pause repair", "  spillway jobs pace repair 20MiB"})
public final class JobsCommand extends ClientCommand {
    /** This many characters are enough to distinguish node IDs. */
    private static final int SHORT_ID_LENGTH = 8;
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm")
            .withZone(ZoneId.systemDefault());

    @Override
    public Integer call() throws Exception {
        return answer.show(appliance, ClusterCalls.jobs(), jobs -> formatJobs(List.of(jobs)));
    }

    private static String formatJobs(List<JobAnswer> jobs) {
        TextTable table = new TextTable("JOB", "NODE", "STATE", "SEEN", "WRITTEN", "WAITING", "LOST");
        for (JobAnswer job : jobs) {
            String limit = job.bytesPerSecond() == 0 ? "" : ", at " + new DataSize(job.bytesPerSecond()) + "/s";
            if (job.runs().isEmpty()) {
                table.add(job.job(), "-", "nothing to do yet" + limit, "-", "-", "-", "-");
            }
            for (NodeRun run : job.runs()) {
                table.add(job.job(), run.node().substring(0, SHORT_ID_LENGTH),
                        (run.ended() != null
                                ? "done " + TIME_FORMAT.format(run.ended())
                                : job.paused()
                                        ? "paused"
                                        : "runs")
                                + limit,
                        run.count("examined"), run.count("made") + run.count("replaced"),
                        run.count("waiting") + run.count("leaving"), run.count("lost") + run.count("damaged"));
            }
        }
        // Only the leader runs this job, so the runs of other nodes are outdated.
        return table
                + jobs.stream().filter(job -> job.job().equals("encrypt")).flatMap(job -> job.runs().stream())
                        .max(Comparator.comparing(NodeRun::begun)).map(JobsCommand::unencryptedNotice).orElse("");
    }

    private static String unencryptedNotice(NodeRun run) {
        long versioned = run.count("versioned");
        long tiered = run.count("tiered");
        return (versioned == 0
                ? ""
                : Paragraph.of("Unencrypted versions in versioned buckets: " + versioned
                        + ". Copy each object onto itself with --sse, then let its old versions expire."))
                + (tiered == 0
                        ? ""
                        : Paragraph.of("Tiered objects without server-side encryption: " + tiered
                                + ". The job encrypts them after a recall, which the provider may charge for."));
    }

    @Command(name = "pause", description = "Pauses a job on all nodes.", footer = {"%nExample:",
            "  spillway jobs pause repair"})
    int pause(@Parameters(paramLabel = "JOB", description = "repair, verify, balance or encrypt") String job,
            @Mixin ApplianceOptions appliance) throws Exception {
        return configureJob(job, Map.of("paused", true), appliance, job + " is paused until: spillway jobs resume "
                + job);
    }

    @Command(name = "resume", description = "Resumes a paused job.", footer = {"%nExample:",
            "  spillway jobs resume repair"})
    int resume(@Parameters(paramLabel = "JOB", description = "repair, verify, balance or encrypt") String job,
            @Mixin ApplianceOptions appliance) throws Exception {
        return configureJob(job, Map.of("paused", false), appliance, job + " is resumed");
    }

    @Command(name = "pace", description = "Sets a job's read rate limit, in bytes per second on each node.", footer = {
            "%nExample:", "  spillway jobs pace repair 20MiB"})
    int pace(@Parameters(paramLabel = "JOB", description = "repair, verify, balance or encrypt") String job,
            @Parameters(paramLabel = "BYTES", converter = SizeConverter.class,
                    description = "Such as 20MiB; 0B for the job's default.") DataSize pace,
            @Mixin ApplianceOptions appliance) throws Exception {
        return configureJob(job, Map.of("bytesPerSecond", pace.bytes()), appliance,
                job + (pace.bytes() == 0
                        ? " runs at its default rate"
                        : " reads at most " + pace + " a second on each node"));
    }

    private int configureJob(String job, Map<String, Object> order, ApplianceOptions appliance, String done)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(ClusterCalls.configureJob(job, order));
        }
        out().println(done);
        return ExitCode.DONE;
    }
}
