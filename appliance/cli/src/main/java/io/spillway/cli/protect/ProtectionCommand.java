package io.spillway.cli.protect;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;

import io.spillway.admin.AdminClient;
import io.spillway.admin.Call;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.policy.DurationText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "protection", description = {
        "Shows what each bucket would lose with this site, and how far back it can be rolled.",
        "A policy turns protection on: \"protect: { target: NAME, every: 60s, history: 7d }\"."},
        footer = {
                "%nExamples:",
                "  spillway bucket protection", "  spillway bucket protection photos",
                "  spillway bucket protection --max-age 5m"})
public final class ProtectionCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "BUCKET", description = "One bucket, in detail.")
    private Optional<String> bucket = Optional.empty();
    @Option(names = "--max-age", paramLabel = "DURATION", converter = Waiting.DurationConverter.class,
            description = "Exit with 4 if a recovery point is older than this, such as 5m.")
    private Optional<Duration> maxAge = Optional.empty();
    @Mixin
    private ApplianceOptions appliance = new ApplianceOptions();
    @Mixin
    private AnswerOptions answer = new AnswerOptions();

    @Mixin
    private Waiting waiting = new Waiting();

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            if (bucket.isPresent()) {
                String json = fetch(client, ProtectionCalls.show(bucket.get()), List::of);
                answer.print(json, ProtectionAnswer.class, ProtectionCommand::details);
                return answer.conclude(ProtectionClaims.BUCKET_PROTECTED,
                        AdminClient.read(json, ProtectionAnswer.class).assessment());
            }
            ProtectionAnswer.Summary all = AdminClient.read(
                    fetch(client, ProtectionCalls.summary(), ProtectionAnswer.Summary::buckets),
                    ProtectionAnswer.Summary.class);
            // Scripts get the plain list as JSON.
            answer.print(AdminClient.write(all.buckets()), () -> all.buckets().isEmpty()
                    ? Paragraph.of("No bucket is protected: losing this site would lose all that is not tiered or"
                            + " replicated. Add to a policy: protect: { target: NAME, history: 7d }")
                    : table(all.buckets()));
            return answer.conclude(ProtectionClaims.ALL_PROTECTED, all.assessment());
        }
    }

    /** Returns the JSON answer, for which the targets are verified. With {@code --wait}, it first waits until no bucket lacks its first recovery point. */
    private <T> String fetch(AdminClient client, Call<T> call, Function<T, List<ProtectionAnswer>> buckets)
            throws Exception {
        if (waiting.isRequested()) {
            T _ = Waiting.until(
                    now -> buckets.apply(now).stream().noneMatch(one -> one.state() == ProtectionAnswer.State.COPYING),
                    waiting.deadlineNanos(), client.call(call), () -> client.call(call),
                    now -> new DataSize(buckets.apply(now).stream().mapToLong(one -> one.waiting().bytes()).sum())
                            + " left to copy",
                    err());
        }
        Map<String, String> query = new HashMap<>(Map.of("verify", "true"));
        maxAge.ifPresent(limit -> query.put("maxAge", limit.toSeconds() + "s"));
        return client.json(call.with(query));
    }

    public static String table(List<ProtectionAnswer> buckets) {
        TextTable table = new TextTable("BUCKET", "STATE", "HISTORY", "VERIFIED", "LOSING THIS SITE LOSES");
        for (ProtectionAnswer bucket : buckets) {
            table.add(bucket.bucket(), bucket.state().toString(),
                    bucket.history() == null ? "-" : new DataSize(bucket.history().kept().bytes()).toString(),
                    age(bucket), bucket.wouldLose());
        }
        return table.toString();
    }

    private static String age(ProtectionAnswer bucket) {
        return Optional.ofNullable(bucket.evidence()).map(ProtectionAnswer.Evidence::verified)
                .map(time -> Math.max(0, Duration.between(time, Instant.now()).toMinutes()) + "m ago").orElse("-");
    }

    static String details(ProtectionAnswer bucket) {
        ProtectionAnswer.Evidence evidence = bucket.evidence();
        StringBuilder text = new StringBuilder(row("bucket", bucket.bucket() + ", " + bucket.state()));
        text.append(row("would lose", bucket.wouldLose()));
        if (bucket.target() != null) {
            text.append(row("target", bucket.target()))
                    .append(row("recovery point",
                            bucket.recoveryPoint() == null
                                    ? (evidence != null && evidence.withdrawn() ? "withdrawn" : "none yet")
                                    : bucket.recoveryPoint().toString()))
                    .append(evidence == null ? "" : row("evidence", evidence.describe()))
                    .append(row("waiting", amount(bucket.waiting())));
        }
        text.append(bucket.cause() == null ? "" : row("cause", bucket.cause()))
                .append(bucket.held().versions() == 0
                        ? ""
                        : row("held", amount(bucket.held()) + ", kept on the premises by a hold"))
                .append(bucket.lost().versions() == 0
                        ? ""
                        : row("lost",
                                amount(bucket.lost())
                                        + (evidence == null
                                                ? ""
                                                : ": " + PrintableWriter.line(String.join(", ", evidence.lostKeys())))
                                        + "; see: spillway object lost"));
        if (bucket.laterWrites() > 0) {
            text.append(row("later writes", "%,d were set aside by a restore; see: spillway bucket later-writes list %s"
                    .formatted(bucket.laterWrites(), bucket.bucket())));
        }
        ProtectionAnswer.History history = bucket.history();
        if (history == null) {
            return text + row("history", "none");
        }
        text.append(row("history", history.since() == null
                ? "turned off"
                : (history.seconds() == 0 ? "" : DurationText.format(Duration.ofSeconds(history.seconds())) + "; ")
                        + "reaches back to "
                        + history.since()))
                .append(row("set aside",
                        amount(history.kept()) + "; " + new DataSize(history.local().bytes()) + " on the volumes"
                                + (history.monthlyCost() == null
                                        ? ""
                                        : "; " + history.monthlyCost() + " a month in the target")));
        ProtectionAnswer.Wave wave = bucket.wave();
        return text + (wave == null
                ? ""
                : row("wave", "%,d overwrites and %,d deletes by %s, after %s"
                        .formatted(wave.overwrites(), wave.deletes(), wave.who(), wave.before())));
    }

    private static String row(String name, String value) {
        return Paragraph.of("%-16s".formatted(name), value);
    }

    static String amount(ProtectionAnswer.Amount amount) {
        return Plural.count(amount.versions(), "version") + ", " + new DataSize(amount.bytes());
    }
}
