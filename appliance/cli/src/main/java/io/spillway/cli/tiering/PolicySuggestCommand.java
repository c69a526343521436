package io.spillway.cli.tiering;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.SuggestionAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.policy.price.Money;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "suggest", description = {"Writes a policy from a bucket's ages, sizes and reads.",
        "It shows the bills of three alternatives, and puts nothing in force."},
        footer = {"%nExamples:",
                "  spillway policy suggest photos",
                "  spillway policy suggest photos --choose cautious --output photos.yaml"})
public final class PolicySuggestCommand extends ClientCommand {
    private static final Duration TIMEOUT = Duration.ofHours(1);

    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    private String bucket = "";

    @Option(names = "--target", paramLabel = "NAME",
            description = "The destination target (default: the first that is not an archive).")
    private String target = "";

    @Option(names = "--choose", paramLabel = "eager|balanced|cautious",
            description = "The alternative to write (default: balanced).")
    private String choice = "balanced";

    @Option(names = "--output", paramLabel = "FILE", description = "Write the policy to this new file.")
    private Optional<Path> output = Optional.empty();

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            Waiting.Poll<SuggestionAnswer> request = () -> client.call(PolicyCalls.suggestions(bucket, target));
            SuggestionAnswer found = Waiting.until(now -> now.state() == WorkState.DONE,
                    System.nanoTime() + TIMEOUT.toNanos(), request.fetch(), request,
                    now -> "scanned %,d objects".formatted(now.scanned()), err());
            if (found.state() != WorkState.DONE) {
                throw new RefusedException("the scan is still running after an hour; try again later");
            }
            String policy = found.alternatives().stream().filter(one -> one.name().equals(choice)).findFirst()
                    .orElseThrow(() -> new RefusedException(
                            "--choose takes eager, balanced or cautious, not \"" + choice + "\""))
                    .text();
            List<SuggestionAnswer.Alternative> priced = new ArrayList<>();
            for (var alternative : found.alternatives()) {
                priced.add(alternative.with(PolicyPlanCommand.simulate(client, found.simulation(alternative), err())));
            }
            String end = output.isPresent()
                    ? write(output.get(), policy)
                    : "The " + choice + " policy; save it with --output FILE:\n\n" + policy;
            answer.print(AdminClient.write(found.with(priced)), () -> text(found.with(priced)) + "\n" + end);
            return ExitCode.DONE;
        }
    }

    private String write(Path file, String policy) throws RefusedException {
        try {
            Files.writeString(file, policy, StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            throw new RefusedException(
                    file + (e instanceof FileAlreadyExistsException ? " exists already" : " cannot be written")
                            + "; give --output a new file in a folder that you may write to");
        }
        return "wrote the %s policy; put it in force with:%n  spillway policy apply %s%n".formatted(choice,
                Shell.quote(file.toAbsolutePath().toString()));
    }

    private static String text(SuggestionAnswer found) {
        StringBuilder text = new StringBuilder("bucket %s, %s, to target %s%n".formatted(found.bucket(),
                Plural.count(found.scanned(), "object"), found.target()));
        found.reasons().forEach(reason -> text.append(Paragraph.of(reason)));
        TextTable conditions = new TextTable("POLICY", "MOVES OBJECTS WHEN");
        TextTable bills = new TextTable("POLICY", "IDLE NOW", "IN A YEAR", "FIRST YEAR", "THEN A MONTH");
        Set<String> notes = new LinkedHashSet<>();
        for (var one : found.alternatives()) {
            BillAnswer bill = Objects.requireNonNull(one.bill());
            conditions.add(one.name(), one.condition());
            bills.add(one.name(), new DataSize(one.idleBytes()), new DataSize(bill.moved().bytes()),
                    money(bill, bill.total().firstYear()), money(bill, bill.total().months().getLast()));
            if (!bill.total().complete()) {
                notes.add("Prices of target " + found.target()
                        + " are missing; enter them with: spillway target prices set " + found.target()
                        + " --storage AMOUNT");
            }
        }
        notes.add("The bills assume no new objects. \"spillway policy simulate FILE\" has the details.");
        text.append('\n').append(conditions).append('\n').append(bills);
        notes.forEach(note -> text.append(Paragraph.of(note)));
        return text.toString();
    }

    private static String money(BillAnswer bill, double amount) {
        return amount == 0 && !bill.total().complete()
                ? "unknown"
                : new Money(amount, bill.total().complete()).format(bill.currency());
    }
}
