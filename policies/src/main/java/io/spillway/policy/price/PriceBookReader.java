package io.spillway.policy.price;

import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.spillway.policy.price.PriceBooks.ParseResult;
import io.spillway.policy.price.Tariff.AutoTiering;
import io.spillway.policy.price.Tariff.Book;
import io.spillway.policy.price.Tariff.Download;
import io.spillway.policy.price.Tariff.IdleTier;
import io.spillway.policy.price.Tariff.Minimums;
import io.spillway.policy.price.Tariff.Overhead;
import io.spillway.policy.price.Tariff.PriceTier;
import io.spillway.policy.price.Tariff.Restore;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problem;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;
import io.spillway.policy.yaml.YamlReader;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;

/** Reads the file of one provider's prices. */
final class PriceBookReader {
    private static final String UNKNOWN = "unknown";
    private static final Set<String> BOOK_KEYS = Set.of("apiVersion", "prices", "currency", "source", "date",
            "gigabyte",
            "month", "regions");
    private static final Set<String> CLASS_KEYS = Set.of("storage", "put", "part", "get", "retrieval", "restore",
            "least",
            "overhead", "watched");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,12}([.][0-9]{1,12})?");
    private static final String PRICE_REMEDY = "write a price such as 0.023, or unknown";
    private static final String STEPS_REMEDY = "write one price, or steps as in \"[{ upTo: 51200, price: 0.023 },"
            + " { price: 0.022 }]\"";

    private final PriceBooks known;
    private final Problems problems = new Problems();
    private final List<PriceNotice> notices = new ArrayList<>();

    PriceBookReader(PriceBooks known) {
        this.known = known;
    }

    ParseResult read(String text) {
        try {
            List<Tariff> classes = Fields.of("a price book", YamlReader.read(text), BOOK_KEYS, Set.of(), problems)
                    .map(this::readBook).orElse(List.of());
            if (problems.isEmpty()) {
                return new ParseResult.Accepted(known.with(classes, notices), classes);
            }
        } catch (MalformedYamlException e) {
            problems.add(e.position(), String.valueOf(e.getMessage()), e.remedy());
        }
        return new ParseResult.Rejected(problems.inOrder(text));
    }

    private List<Tariff> readBook(Fields fields) {
        fields.requireVersion();
        Optional<String> provider = name(fields, "prices", "write the provider, as in \"prices: aws\"");
        Optional<String> currency = name(fields, "currency", "write the currency, as in \"currency: USD\"")
                .map(code -> code.toUpperCase(Locale.ROOT));
        Optional<String> source = fields.requiredText("source", "say where the prices come from")
                .map(Yaml.Scalar::text);
        Optional<String> date = fields.requiredText("date", "write the day of the prices, as in 2026-10-15")
                .flatMap(this::date);
        // A custom price book uses the provider's definitions of a gigabyte and a month, unless it gives its own.
        Optional<Book> usual = known.all().stream().map(Tariff::book)
                .filter(book -> provider.filter(book.provider()::equalsIgnoreCase).isPresent()).findFirst();
        long gigabyte = fields.has("gigabyte")
                ? fields.size("gigabyte").orElse(1L)
                : usual.map(Book::gigabyte).orElse(1L << 30);
        Duration month = fields.has("month")
                ? fields.optionalText("month", "write calendar, or a number of hours")
                        .filter(written -> !written.text().equals("calendar")).flatMap(this::hours)
                        .orElse(Duration.ZERO)
                : usual.map(Book::month).orElse(Duration.ZERO);
        List<Tariff> classes = new ArrayList<>();
        fields.required("regions", "write each region with its classes").ifPresent(node -> {
            if (provider.isPresent() && currency.isPresent() && source.isPresent() && date.isPresent()) {
                Book book = new Book(provider.get(), currency.get(), source.get(), date.get(), gigabyte, month);
                entries("\"regions\"", node).forEach(region -> readRegion(book, fields.at("prices"), region, classes));
            }
        });
        return classes;
    }

    private void readRegion(Book book, Yaml.Position provider, Yaml.Entry region, List<Tariff> classes) {
        requireName("a region", region);
        Fields.of("a region", region.value(), Set.of("download", "classes"), Set.of(), problems).ifPresent(fields -> {
            Optional<Download> download = fields.optional("download").flatMap(this::download);
            fields.required("classes", "write each storage class with its prices")
                    .ifPresent(node -> entries("\"classes\"", node).forEach(entry -> {
                        requireName("a storage class", entry);
                        TariffId place = new TariffId(book.provider(), region.key(), entry.key());
                        addNotices(place, book, provider, region.at(), entry);
                        Fields.of("a storage class", entry.value(), CLASS_KEYS, Set.of(),
                                problems).ifPresent(prices -> {
                                    classes.add(readTariff(place, book, prices, download));
                                    prices.optional("storage")
                                            .flatMap(price -> PriceNotice.ofStorage(classes.getLast(), price.at(),
                                                    known))
                                            .ifPresent(notices::add);
                                });
                    }));
        });
    }

    /** Reads a tariff. An omitted price comes from the known prices, or else is unknown. */
    private Tariff readTariff(TariffId place, Book book, Fields prices, Optional<Download> download) {
        Optional<Tariff> former = known.find(place).map(old -> isSameCurrency(old, book) ? old : old.withoutAmounts());
        Money put = price(prices, "put", former.map(Tariff::put));
        return new Tariff(place, book,
                prices.optional("storage").map(this::steps).or(() -> former.map(Tariff::storage))
                        .orElse(List.of(new PriceTier(Double.POSITIVE_INFINITY, Money.UNKNOWN))),
                put, price(prices, "part", former.filter(_ -> !prices.has("put")).map(Tariff::part).or(
                        () -> Optional.of(put))),
                price(prices, "get", former.map(Tariff::get)),
                price(prices, "retrieval", former.map(Tariff::retrieval).or(() -> Optional.of(Money.ZERO))),
                prices.optional("restore").map(this::restores).or(() -> former.map(Tariff::restores)).orElse(List.of()),
                prices.optional("least").map(this::readMinimums).or(() -> former.map(Tariff::minimums))
                        .orElse(new Minimums(0, 0)),
                prices.optional("overhead").map(this::overhead).or(() -> former.map(Tariff::overhead))
                        .orElse(Overhead.NONE),
                prices.optional("watched").map(this::readAutoTiering).or(() -> former.map(Tariff::autoTiering))
                        .orElse(AutoTiering.DISABLED),
                download.or(() -> former.map(Tariff::download)).orElse(Download.UNKNOWN));
    }

    private void addNotices(TariffId place, Book book, Yaml.Position provider, Yaml.Position region, Yaml.Entry entry) {
        Optional<Tariff> former = known.find(place);
        if (former.isEmpty()) {
            PriceNotice.ofNew(place, provider, region, entry.at(), known).ifPresent(notices::add);
        } else if (!isSameCurrency(former.get(), book)) {
            notices.add(new PriceNotice(new Problem(entry.at().line(), entry.at().column(),
                    "the known prices of %s are in %s, so those that this book leaves out are unknown".formatted(place,
                            former.get().book().currency()),
                    "give every price that matters in " + book.currency()), place, Optional.of(place), false));
        }
    }

    private static boolean isSameCurrency(Tariff tariff, Book book) {
        return tariff.book().currency().equals(book.currency());
    }

    private List<Restore> restores(Yaml node) {
        List<Restore> restores = new ArrayList<>();
        entries("\"restore\"", node).forEach(entry -> Fields.of("a speed", entry.value(),
                Set.of("hours", "price", "requests", "copy", "rate"), Set.of(), problems).ifPresent(
                        speed -> restores.add(new Restore(entry.key(), (int) number(speed, "hours"),
                                price(speed, "price", Optional.empty()),
                                price(speed, "requests", Optional.empty()),
                                price(speed, "copy", Optional.of(Money.ZERO)), number(speed, "rate")))));
        return restores;
    }

    private Minimums readMinimums(Yaml node) {
        return Fields.of("\"least\"", node, Set.of("size", "days"), Set.of(), problems).map(
                least -> new Minimums(least.has("size") ? least.size("size").orElse(0L) : 0, days(least)))
                .orElse(new Minimums(0, 0));
    }

    private Overhead overhead(Yaml node) {
        return Fields.of("\"overhead\"", node, Set.of("own", "index", "indexPrice"), Set.of(), problems).map(
                overhead -> new Overhead(overhead.size("own").orElse(0L), overhead.size("index").orElse(0L),
                        price(overhead, "indexPrice", Optional.empty())))
                .orElse(Overhead.NONE);
    }

    private AutoTiering readAutoTiering(Yaml node) {
        return Fields.of("\"watched\"", node, Set.of("from", "fee", "unread"), Set.of(), problems).map(watched -> {
            List<IdleTier> unread = new ArrayList<>();
            watched.requiredList("unread", "write \"unread: [{ days: 30, price: 0.0125 }]\"").orElse(List.of())
                    .forEach(item -> Fields.of("a time unread", item, Set.of("days", "price"), Set.of(), problems)
                            .ifPresent(stage -> unread.add(new IdleTier(days(stage),
                                    price(stage, "price", Optional.empty())))));
            if (unread.size() > AutoTiering.MAX_STAGES) {
                problems.add(watched.at("unread"), "more than " + AutoTiering.MAX_STAGES + " times unread",
                        "leave some out");
            }
            return new AutoTiering(watched.size("from").orElse(0L), price(watched, "fee", Optional.empty()), unread);
        }).orElse(AutoTiering.DISABLED);
    }

    private Optional<Download> download(Yaml node) {
        return Fields.of("\"download\"", node, Set.of("free", "freeShare", "price"), Set.of(), problems).map(
                download -> new Download(number(download, "free"), number(download, "freeShare"),
                        download.required("price", STEPS_REMEDY).map(this::steps).orElse(List.of())));
    }

    private List<PriceTier> steps(Yaml node) {
        if (!(node instanceof Yaml.Sequence(_, List<Yaml> items))) {
            return List.of(new PriceTier(Double.POSITIVE_INFINITY, node instanceof Yaml.Scalar scalar
                    ? price(scalar)
                    : reportInvalidPrice(node, STEPS_REMEDY)));
        }
        List<PriceTier> steps = new ArrayList<>();
        double before = 0;
        for (Yaml item : items) {
            Optional<Fields> step = Fields.of("a step", item, Set.of("upTo", "price"), Set.of(), problems);
            double upTo = step.filter(fields -> fields.has("upTo")).map(fields -> number(fields, "upTo"))
                    .orElse(Double.POSITIVE_INFINITY);
            if (upTo <= before) {
                problems.add(item.at(), "the steps do not grow", STEPS_REMEDY);
            }
            step.ifPresent(fields -> steps.add(new PriceTier(upTo, price(fields, "price", Optional.empty()))));
            before = upTo;
        }
        if (before != Double.POSITIVE_INFINITY) {
            problems.add(node.at(), "the last step has an end", "leave \"upTo\" out of the last step");
        }
        return List.copyOf(steps);
    }

    private Money price(Fields fields, String key, Optional<Money> otherwise) {
        return fields.optionalText(key, PRICE_REMEDY).map(this::price).or(() -> otherwise).orElse(Money.UNKNOWN);
    }

    private Money price(Yaml.Scalar written) {
        if (written.text().equals(UNKNOWN)) {
            return Money.UNKNOWN;
        }
        return NUMBER.matcher(written.text()).matches()
                ? Money.of(Double.parseDouble(written.text()))
                : reportInvalidPrice(written, PRICE_REMEDY);
    }

    private Money reportInvalidPrice(Yaml node, String remedy) {
        problems.add(node.at(), (node instanceof Yaml.Scalar scalar ? "\"" + scalar.text() + "\"" : node.kind())
                + " is not a price", remedy);
        return Money.UNKNOWN;
    }

    private double number(Fields fields, String key) {
        String remedy = "write a number, as in \"" + key + ": 100\"";
        return fields.optionalText(key, remedy).map(written -> {
            if (NUMBER.matcher(written.text()).matches()) {
                return Double.parseDouble(written.text());
            }
            problems.add(written.at(), "\"" + written.text() + "\" is not a number", remedy);
            return 0.0;
        }).orElse(0.0);
    }

    private int days(Fields fields) {
        double days = number(fields, "days");
        if (days != Math.rint(days) || days > 3_650) {
            problems.add(fields.at("days"), "\"days\" has to be a whole number up to 3650", "write \"days: 90\"");
        }
        return (int) days;
    }

    private Optional<Duration> hours(Yaml.Scalar written) {
        if (written.text().matches("[1-9][0-9]{0,3}")) {
            return Optional.of(Duration.ofHours(Long.parseLong(written.text())));
        }
        problems.add(written.at(), "\"" + written.text() + "\" is not a number of hours",
                "write \"month: calendar\", or hours as in \"month: 720\"");
        return Optional.empty();
    }

    private Optional<String> date(Yaml.Scalar written) {
        try {
            return Optional.of(LocalDate.parse(written.text()).toString());
        } catch (DateTimeParseException _) {
            problems.add(written.at(), "\"" + written.text() + "\" is not a day", "write it as in 2026-10-15");
            return Optional.empty();
        }
    }

    private Optional<String> name(Fields fields, String key, String remedy) {
        return fields.requiredText(key, remedy).map(Yaml.Scalar::text).filter(text -> {
            boolean legal = NAME.matcher(text).matches();
            if (!legal) {
                problems.add(fields.at(key), "\"" + text + "\" is not a valid name", remedy);
            }
            return legal;
        });
    }

    private void requireName(String what, Yaml.Entry entry) {
        if (!NAME.matcher(entry.key()).matches()) {
            problems.add(entry.at(), "\"" + entry.key() + "\" cannot name " + what,
                    "use letters, digits and . _ - as the provider does");
        }
    }

    private List<Yaml.Entry> entries(String what, Yaml node) {
        if (node instanceof Yaml.Mapping(_, List<Yaml.Entry> entries) && !entries.isEmpty()) {
            return entries;
        }
        problems.add(node.at(), what + " has no entries", "write \"NAME: { ... }\" for each");
        return List.of();
    }
}
