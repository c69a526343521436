package io.spillway.cli.data;

import java.time.temporal.ChronoUnit;

import io.spillway.admin.FunctionBatchAnswer;
import io.spillway.admin.FunctionEventsAnswer;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.policy.price.Money;

/** Formats the batches and dead letters of functions. */
final class FunctionTriggerText {
    private FunctionTriggerText() {}

    static String estimate(FunctionBatchAnswer batch) {
        var text = new StringBuilder("The batch covers %s, %s.".formatted(Plural.count(batch.objects(), "object"),
                new DataSize(batch.bytes())));
        for (FunctionBatchAnswer.TieredReads reads : batch.targets()) {
            text.append("%nReading %s, %s, once from target %s %s.%s".formatted(Plural.count(reads.objects(), "object"),
                    new DataSize(reads.bytes()), reads.target(),
                    reads.cost() == null
                            ? "has no known price"
                            : "costs "
                                    + new Money(reads.cost(), reads.complete())
                                            .format(String.valueOf(reads.currency())),
                    reads.archived() ? " They are archived, so reads fail until you recall them." : ""));
        }
        return text + (batch.targets().isEmpty() ? " Nothing is read from a target." : "");
    }

    static String batches(FunctionBatchAnswer... batches) {
        var table = new TextTable("BATCH", "STATE", "OBJECTS", "SUCCEEDED", "FAILED", "PREFIX");
        for (FunctionBatchAnswer batch : batches) {
            table.add(batch.batch(), batch.state(), batch.objects(), batch.succeeded(), batch.failed(),
                    PrintableWriter.line(batch.bucket() + "/" + batch.prefix()));
        }
        return batches.length == 0 ? "no batches\n" : table.toString();
    }

    static String events(FunctionEventsAnswer events) {
        var text = new StringBuilder();
        for (FunctionEventsAnswer.DeadLetter letter : events.deadLetters()) {
            text.append("%s  %s  %s  %s%n  %s%s%s%n".formatted(letter.id(),
                    letter.time().truncatedTo(ChronoUnit.SECONDS), letter.event(), PrintableWriter.line(letter.path()),
                    letter.retrying() ? "retrying; " : "",
                    letter.attempts() == 0 ? "" : Plural.count(letter.attempts(), "attempt") + ": ",
                    PrintableWriter.line(letter.reason())));
        }
        return text + "%s; backlog: %s%n".formatted(Plural.count(events.deadLetters().size(), "dead letter"),
                Plural.count(events.backlog(), "change"));
    }
}
