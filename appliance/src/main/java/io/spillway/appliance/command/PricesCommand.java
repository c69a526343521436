package io.spillway.appliance.command;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.PriceAnswer;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Verdict;
import io.spillway.cli.text.TextTable;
import io.spillway.cli.tiering.PolicyCommand;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.policy.price.Money;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.PriceNotice;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import io.spillway.policy.yaml.Problem;
import io.spillway.tiering.TierException;
import io.spillway.tiering.cost.price.BillRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "prices", description = {"Shows list prices, and sets a target's own.",
        "Cost estimates use these built-in prices. Your own price book can add or override prices."},
        footer = {
                "%nExamples:", "  spillway target prices list",
                "  spillway target prices show aws:us-east-1:GLACIER_IR",
                "  spillway target prices check contract.yaml"})
final class PricesCommand extends ConsoleCommand {
    @Command(description = "Lists the storage classes that have prices.", footer = {"%nExamples:",
            "  spillway target prices list", "  spillway target prices list --prices contract.yaml"})
    int list(
            @Option(names = "--prices", paramLabel = "FILE",
                    description = "A price book that adds or overrides prices.") Optional<Path> file,
            @Mixin AnswerOptions answer) throws Exception {
        List<Prices> all = loadPriceBooks(file).all().stream().map(Prices::of).toList();
        answer.print(AdminClient.write(all), () -> {
            TextTable table = new TextTable("PLACE", "GB-MONTH", "PUT/1000", "GB READ", "DAYS", "OF");
            all.forEach(one -> table.add(one.place(), text(one.storage()), text(one.put()), text(one.retrieval()), one
                    .leastDays(), one.date()));
            return table.toString();
        });
        return ExitCode.DONE;
    }

    @Command(description = "Shows all prices of one storage class, and where they come from.", footer = {"%nExamples:",
            "  spillway target prices show aws:us-east-1:DEEP_ARCHIVE"})
    int show(@Parameters(paramLabel = "PLACE", description = "PROVIDER:REGION:CLASS") String written,
            @Option(names = "--prices", paramLabel = "FILE",
                    description = "A price book that adds or overrides prices.") Optional<Path> file,
            @Mixin AnswerOptions answer) throws Exception {
        TariffId place = TariffId.parse(written).orElseThrow(() -> new RefusedException("\"" + written
                + "\" is not a valid location; "
                + TariffId.REMEDY));
        PriceBooks books = loadPriceBooks(file);
        Tariff tariff = books.find(place).orElseThrow(() -> new RefusedException("no prices are known for " + place
                + "; " + books.remedy(place)));
        answer.print(AdminClient.write(Prices.of(tariff)), () -> text(tariff));
        return ExitCode.DONE;
    }

    @Command(description = "Validates a price book's syntax, names and numbers. Reports each problem with line,"
            + " column and remedy.",
            footer = {
                    "%nExamples:", "  spillway target prices check contract.yaml"})
    int check(@Parameters(paramLabel = "FILE", description = "The price book.") Path file) throws RefusedException {
        String text = text(file);
        return switch (PriceBooks.builtIn().with(text)) {
            case PriceBooks.ParseResult.Accepted(PriceBooks books, List<Tariff> classes) -> {
                books.notices().forEach(notice -> out().print(
                        (notice.misspelt() ? "" : "warning: ") + notice.problem().render(file.toString(), text)));
                if (books.notices().stream().anyMatch(PriceNotice::misspelt)) {
                    yield Verdict.concludeQuietly(CommandClaims.test(false, "the price book is not valid"),
                            spec.commandLine());
                }
                out().println(file + " is valid; it has prices for " + classes.size() + " storage class"
                        + (classes.size() == 1 ? "" : "es"));
                out().flush();
                yield ExitCode.DONE;
            }
            case PriceBooks.ParseResult.Rejected(List<Problem> problems) -> {
                problems.forEach(problem -> out().print(problem.render(file.toString(), text)));
                yield Verdict.concludeQuietly(CommandClaims.test(false, "the price book is not valid"),
                        spec.commandLine());
            }
        };
    }

    @Command(description = {"Enters a target's prices, in place of those entered before.",
            "What you leave out keeps its list price, and is free if there is none."},
            footer = {"%nExample:",
                    "  spillway target prices set cold --storage 0.006 --download 0.01"})
    int set(@Parameters(paramLabel = "TARGET", description = "The target's name.") String target,
            @Option(names = "--storage", paramLabel = "AMOUNT", required = true,
                    description = "Per GB and month.") String storage,
            @Option(names = "--download", paramLabel = "AMOUNT",
                    description = "Per GB read.") Optional<String> download,
            @Option(names = "--put", paramLabel = "AMOUNT", description = "Per 1,000 uploads.") Optional<String> put,
            @Option(names = "--get", paramLabel = "AMOUNT", description = "Per 1,000 reads.") Optional<String> get,
            @Option(names = "--currency", paramLabel = "CODE", defaultValue = "USD",
                    description = "The same for all targets (default: USD).") String currency,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> fields = new HashMap<>(Map.of("storage", storage, "currency", currency));
        Map.of("download", download, "put", put, "get", get)
                .forEach((key, value) -> value.ifPresent(amount -> fields.put(key, amount)));
        return answer.show(appliance, TargetCalls.setPrice(target, fields), PricesCommand::formatPriceTable);
    }

    @Command(description = "Deletes a target's entered prices.", footer = {"%nExample:",
            "  spillway target prices delete cold"})
    int delete(@Parameters(paramLabel = "TARGET", description = "The target's name.") String target,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TargetCalls.deletePrice(target), PricesCommand::formatPriceTable);
    }

    @Command(description = "Shows the prices that were entered for each target.", footer = {"%nExample:",
            "  spillway target prices entered"})
    int entered(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TargetCalls.prices(), PricesCommand::formatPriceTable);
    }

    private static String formatPriceTable(PriceAnswer... prices) {
        TextTable table = new TextTable("TARGET", "PRICES");
        for (PriceAnswer price : prices) {
            table.add(price.target(), price.entered().isEmpty()
                    ? Objects.requireNonNullElse(price.source(), "unknown")
                    : new TreeMap<>(price.entered()).entrySet().stream().map(one -> one.getKey() + " " + one.getValue())
                            .collect(Collectors.joining(", ")));
        }
        return table.toString();
    }

    static String text(Path file) throws RefusedException {
        return PolicyCommand.readText(file, "price book");
    }

    private static PriceBooks loadPriceBooks(Optional<Path> file) throws RefusedException, TierException {
        return file.isPresent()
                ? BillRequest.addPriceBook(PriceBooks.builtIn(), text(file.get()))
                : PriceBooks.builtIn();
    }

    private static String text(@Nullable Double price) {
        return price == null ? "?" : BigDecimal.valueOf(price).stripTrailingZeros().toPlainString();
    }

    private static String text(Tariff tariff) {
        String currency = tariff.book().currency();
        StringBuilder text = new StringBuilder();
        text.append("%s, in %s%nfrom %s, %s%n%n".formatted(tariff.place(), currency, tariff.book().source(), tariff
                .book().date()));
        text.append("A GB is %,d bytes, and a month is %s.%n%n".formatted(tariff.book().gigabyte(),
                tariff.book().month().isZero() ? "a calendar month" : tariff.book().month().toHours() + " hours"));
        TextTable table = new TextTable("WHAT", "PRICE", "FOR");
        for (Tariff.PriceTier step : tariff.storage()) {
            table.add("storage" + upTo(step), formatPrice(step.price()), "a GB and month");
        }
        table.add("upload", formatPrice(tariff.put()), "1,000");
        table.add("part of a large upload", formatPrice(tariff.part()), "1,000");
        table.add("GET, HEAD", formatPrice(tariff.get()), "1,000");
        table.add("bytes read", formatPrice(tariff.retrieval()), "a GB");
        tariff.restores().forEach(restore -> {
            table.add("restore, " + restore.speed() + ", up to " + restore.hours() + " h"
                    + (restore.rate() == 0 ? "" : " for each %,.0f GB".formatted(restore.rate())),
                    formatPrice(restore.retrieval()),
                    "a GB");
            table.add("restore, " + restore.speed(), formatPrice(restore.requests()), "1,000");
        });
        tariff.restores().stream().map(Tariff.Restore::copy).filter(copy -> copy.amount() > 0).distinct()
                .forEach(copy -> table.add("restored copy", formatPrice(copy), "a GB and month"));
        if (!tariff.autoTiering().unread().isEmpty()) {
            table.add("watching", formatPrice(tariff.autoTiering().fee()), "1,000 a month");
            tariff.autoTiering().unread().forEach(unread -> table.add("storage, unread for " + unread.days() + " days",
                    formatPrice(unread.price()), "a GB and month"));
        }
        for (Tariff.PriceTier step : tariff.download().steps()) {
            table.add("to the internet" + upTo(step), formatPrice(step.price()), "a GB");
        }
        text.append(table).append('\n');
        if (tariff.minimums().size() > 0) {
            text.append("An object is billed as %d KiB at least.%n".formatted(tariff.minimums().size() >> 10));
        }
        if (tariff.minimums().days() > 0) {
            text.append("An object is billed for %d days at least.%n".formatted(tariff.minimums().days()));
        }
        if (tariff.overhead().own() > 0) {
            text.append("Each object is billed with %d KiB more, %d of them at %s.%n".formatted((tariff.overhead().own()
                    + tariff.overhead().index()) >> 10, tariff.overhead().index() >> 10, formatPrice(tariff.overhead()
                            .indexPrice())));
        }
        if (tariff.download().free() > 0) {
            text.append("%.0f GB a month to the internet are free.%n".formatted(tariff.download().free()));
        }
        if (tariff.download().freeShare() > 0) {
            text.append("Reads are free up to %.0f times what is stored.%n".formatted(tariff.download().freeShare()));
        }
        return text.toString();
    }

    private static String upTo(Tariff.PriceTier step) {
        return Double.isInfinite(step.upTo()) ? "" : ", up to %,.0f GB".formatted(step.upTo());
    }

    private static String formatPrice(Money price) {
        return text(price.complete() ? price.amount() : null);
    }

    /** The main prices of a class; null where one is not known. */
    @Serdeable
    record Prices(String place, String currency, @Nullable Double storage, @Nullable Double put, @Nullable Double get,
            @Nullable Double retrieval, long leastSize, int leastDays, String source, String date) {
        static Prices of(Tariff tariff) {
            return new Prices(tariff.place().toString(), tariff.book().currency(),
                    amountIfKnown(tariff.storage().getFirst()
                            .price().amount() == 0
                                    ? tariff.storage().getLast().price()
                                    : tariff.storage().getFirst().price()),
                    amountIfKnown(tariff.put()), amountIfKnown(tariff.get()), amountIfKnown(tariff.restores().isEmpty()
                            ? tariff.retrieval()
                            : tariff.restores().getFirst().retrieval()),
                    tariff.minimums().size(), tariff.minimums().days(), tariff.book().source(), tariff.book().date());
        }

        private static @Nullable Double amountIfKnown(Money price) {
            return price.complete() ? price.amount() : null;
        }
    }
}
