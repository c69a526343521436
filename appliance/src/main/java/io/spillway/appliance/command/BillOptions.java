package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.BillAnswer;
import io.spillway.appliance.admin.BillAnswers;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.InstantConverter;
import io.spillway.cli.common.SizeConverter;
import io.spillway.cli.tiering.PolicyCommand.PolicyFile;
import io.spillway.cli.tiering.PolicyPlanCommand;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.policy.Policy;
import io.spillway.policy.bill.BillingTerms;
import io.spillway.policy.bill.BillingTerms.Growth;
import io.spillway.policy.bill.BreakEven;
import io.spillway.policy.bill.Simulation;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.FolderTotals;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.yaml.Problem;
import io.spillway.tiering.cost.inventory.Inventory;
import io.spillway.tiering.cost.inventory.Inventory.DateOrder;
import io.spillway.tiering.cost.inventory.Inventory.Hints;
import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Inventory.Item;
import io.spillway.tiering.cost.price.BillRequest;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The assumptions of a cost estimate, and its input: the appliance's objects or another system's inventory. */
final class BillOptions {

    private static final int BATCH_SIZE = 5_000;
    private static final int MAX_QUEUED_BATCHES = 8;

    @Option(names = "--inventory", paramLabel = "FILE",
            description = "Work offline from another system's listing: a table with the columns key,size,modified, an"
                    + " S3 inventory"
                    + " or its manifest.json, or the output of aws s3 ls, list-objects-v2, rclone, mc or find.")
    private Optional<Path> inventory = Optional.empty();

    @Option(names = "--encoding", paramLabel = "NAME", converter = EncodingConverter.class,
            description = "The inventory's encoding, if it is not UTF-8, such as windows-1252.")
    private Optional<Charset> encoding = Optional.empty();

    @Option(names = "--date-order", paramLabel = "dmy|mdy|ymd", converter = OrderConverter.class,
            description = "Whether 3/4/2019 in the inventory has the day or the month first, if no row shows it.")
    private Optional<DateOrder> dateOrder = Optional.empty();

    @Option(names = "--strip-prefix", paramLabel = "FOLDER",
            description = "The folder of the inventory's paths that will be the root of the bucket, such as"
                    + " /mnt/share.")
    private Optional<String> prefix = Optional.empty();

    @Option(names = "--target", paramLabel = "NAME=PLACE",
            description = "The location of a target that has not been added yet: PROVIDER:REGION:CLASS, such as"
                    + " cold=aws:us-east-1:GLACIER_IR.")
    private Map<String, String> targets = new HashMap<>();

    @Option(names = "--local-cost", paramLabel = "PRICE",
            description = "The cost of the current storage: an amount per TiB-month, or a location as in --target.")
    private Optional<String> staying = Optional.empty();

    @Option(names = "--read-rate", paramLabel = "PERCENT", defaultValue = "0%", converter = ShareConverter.class,
            description = "The share of tiered data that is downloaded each month.")
    private double readRate;

    @Option(names = "--growth", paramLabel = "PERCENT", defaultValue = "0%", converter = ShareConverter.class,
            description = "The monthly data growth.")
    private double growth;

    @Option(names = "--until", paramLabel = "INSTANT", converter = InstantConverter.class,
            description = "When the objects are deleted: "
                    + InstantConverter.FORMATS_HELP + ".")
    private Optional<Instant> until = Optional.empty();

    @Option(names = "--speed", paramLabel = "SIZE", converter = SizeConverter.class,
            description = "The bandwidth for moves, in bytes per second, such as 50MB.")
    private Optional<DataSize> speed = Optional.empty();

    @Option(names = "--prices", paramLabel = "FILE", description = "A price book that adds or overrides prices.")
    private Optional<Path> prices = Optional.empty();

    @Mixin
    private final ApplianceOptions appliance = new ApplianceOptions();

    /** Computes the estimate, and reports progress and omissions on the error stream. */
    BillAnswer estimate(PolicyFile policy, PrintWriter err) throws Exception {
        return inventory.isPresent()
                ? estimateFromInventory(policy, inventory.get(), err)
                : estimateOnAppliance(policy,
                        err);
    }

    private BillAnswer estimateOnAppliance(PolicyFile policy, PrintWriter err) throws Exception {
        Map<String, Object> question = new HashMap<>(Map.of("text", policy.format(), "targets", targets, "readRate",
                readRate, "growth", growth, "speed", speed.map(DataSize::bytes).orElse(0L)));
        staying.ifPresent(price -> question.put("staying", price));
        until.ifPresent(instant -> question.put("until", instant.toString()));
        if (prices.isPresent()) {
            question.put("prices", PricesCommand.text(prices.get()));
        }
        try (AdminClient client = appliance.connect()) {
            return PolicyPlanCommand.simulate(client, question, err);
        }
    }

    private static boolean isUnknownTarget(Problem problem, CheckResult withAnyTarget) {
        return !(withAnyTarget instanceof CheckResult.Rejected(List<Problem> others) && others.contains(problem));
    }

    private BillAnswer estimateFromInventory(PolicyFile file, Path list, PrintWriter err) throws Exception {
        var request = new BillRequest(targets, staying, readRate, growth == 0
                ? new Growth.None()
                : new Growth.Monthly(growth), until,
                prices.isPresent()
                        ? Optional.of(PricesCommand.text(prices.get()))
                        : Optional.empty(),
                speed.map(DataSize::bytes).orElse(0L));
        PriceBooks books = PriceBooks.builtIn();
        BillingTerms terms = request.terms(Instant.now(), books, Map.of(), Map.of(), BillRequest.DEFAULT_LAYOUT)
                .withMarket(request.providerTariffs(books));
        var checker = new PolicyChecker();
        var breakEven = BreakEven.of(terms.targets(), terms.sourceTariff(), terms.layout());
        Policy policy = switch (checker.check(file.format(), targets.keySet(), breakEven)) {
            case CheckResult.Accepted(Policy accepted) -> accepted;
            case CheckResult.Rejected(List<Problem> problems) -> throw new RefusedException(problems.getFirst().render(
                    file.path().toString(), file.format()).strip()
                    + (isUnknownTarget(problems.getFirst(), checker.check(file.format(), breakEven))
                            ? "; or say where it is, with --target NAME=PROVIDER:REGION:CLASS"
                            : ""));
        };
        Simulation simulation = new Simulation(policy, terms);
        FolderTotals folders = computeFolderTotals(list, policy);
        Inventory.ReadSummary left = read(list, policy,
                facts -> simulation.add(folders.addTo(facts), Optional.empty(), Optional.empty()));
        List<String> warnings = new ArrayList<>();
        if (left.unread() > 0) {
            err.println(Plural.count(left.unread(), "row", "could not be read and is", "could not be read and are")
                    + " not in the estimate:");
            left.reasons().forEach(reason -> err.println("  " + reason));
            left.reasons()
                    .forEach(reason -> warnings.add("a row could not be read and is not in the estimate: " + reason));
        }
        if (left.older() > 0) {
            warnings.add(Plural.count(left.older(), "older version", "or delete marker is", "and delete markers are")
                    + " not in the estimate");
            err.println(warnings.getLast());
        }
        err.flush();
        warnings.addAll(left.notes());
        if (left.files() && simulation.dependsOnAge()) {
            warnings.add(
                    "object.age counts from the inventory's times here. If those are times of files, only spillway"
                            + " bucket import"
                            + " keeps them; after rclone or another S3 client, object.age counts from the upload, and"
                            + " rules need object.fileAge");
        }
        if (left.uploads() && policy.rules().stream().anyMatch(rule -> rule.when().dependsOnMtime())) {
            warnings.add(
                    "an S3 listing has upload times, not the file times that object.fileAge and object.mtime ask for;"
                            + " list with rclone lsjson -R, which reads them from the metadata, or list the"
                            + " original files");
        }
        if (policy.rules().stream().anyMatch(rule -> rule.when().dependsOn(ElapsedFact.IDLE))) {
            warnings.add(
                    "an inventory does not say when objects were read, so object.idle counts as if they never were"
                            + (policy.dependsOnDerivedFacts()
                                    ? ", and so do object.reads and a folder's idle time"
                                    : ""));
        }
        return BillAnswers.of(Simulation.bill(List.of(simulation)).withWarnings(warnings)
                .withUnreadReasons(left.reasons()), terms,
                left.unread());
    }

    /** Rows come in any order, so folders take a pass of their own. */
    private FolderTotals computeFolderTotals(Path list, Policy policy) throws Exception {
        var folders = new FolderTotals(policy.folderDepths());
        if (!policy.folderDepths().isEmpty()) {
            if (Files.exists(list) && !Files.isRegularFile(list) && !Files.isDirectory(list)) {
                throw new RefusedException("rules on folders read the inventory twice, and " + list
                        + " is a pipe; save it to a file first");
            }
            Inventory.ReadSummary _ = read(list, policy, folders::add);
        }
        if (!folders.isComplete()) {
            throw new RefusedException(
                    "the inventory has more than %,d folders at the depths that the policy names; simulate it in parts"
                            .formatted(FolderTotals.MAX_FOLDERS));
        }
        return folders;
    }

    /** One thread reads the file, this one lets the policy decide. */
    private Inventory.ReadSummary read(Path list, Policy policy, Consumer<Facts> objects) throws Exception {
        BlockingQueue<List<Item>> batches = new ArrayBlockingQueue<>(MAX_QUEUED_BATCHES);
        try (ExecutorService reader = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory())) {
            Future<Inventory.ReadSummary> reading = reader.submit(() -> {
                try {
                    var batch = new Batch(batches);
                    Inventory.ReadSummary left = Inventory.read(list, new Hints(encoding, dateOrder, prefix),
                            batch::add);
                    batch.flush();
                    return left;
                } finally {
                    batches.put(List.of());
                }
            });
            // An inventory is looked at as if the policy governed its buckets.
            String account = policy.applies().account();
            for (List<Item> batch = batches.take(); !batch.isEmpty(); batch = batches.take()) {
                for (Item item : batch) {
                    objects.accept(new Facts(account, item.bucket(), item.key(), item.size(), item.modified(), null,
                            item.tags()).withMtime(item.mtime()));
                }
            }
            return reading.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InventoryException wrong) {
                throw new RefusedException(String.valueOf(wrong.getMessage()));
            }
            throw new IllegalStateException("internal error in the inventory reader", e.getCause());
        }
    }

    /** Objects on their way from one thread to the other. */
    private static final class Batch {
        private final BlockingQueue<List<Item>> to;
        private List<Item> items = new ArrayList<>(BATCH_SIZE);

        Batch(BlockingQueue<List<Item>> to) {
            this.to = to;
        }

        void add(Item item) {
            items.add(item);
            if (items.size() == BATCH_SIZE) {
                flush();
            }
        }

        void flush() {
            if (!items.isEmpty()) {
                try {
                    to.put(items);
                    items = new ArrayList<>(BATCH_SIZE);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted while reading an inventory", e);
                }
            }
        }
    }

    /** Parses a percentage such as {@code 5%} into a fraction. */
    static final class ShareConverter implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            if (!text.matches("[0-9]{1,4}([.][0-9]{1,4})?%")) {
                throw new TypeConversionException("\"" + text + "\" is not a percentage; write it as in 5%");
            }
            return Double.parseDouble(text.substring(0, text.length() - 1)) / 100;
        }
    }

    static final class EncodingConverter implements ITypeConverter<Charset> {
        @Override
        public Charset convert(String text) {
            try {
                return Charset.forName(text);
            } catch (IllegalArgumentException _) {
                throw new TypeConversionException("\"" + text
                        + "\" is not a known encoding; write a name such as UTF-8, UTF-16 or windows-1252");
            }
        }
    }

    static final class OrderConverter implements ITypeConverter<DateOrder> {
        @Override
        public DateOrder convert(String text) {
            return Stream.of(DateOrder.values()).filter(order -> order.name().equalsIgnoreCase(text)).findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "\"" + text + "\" is not a date order; write dmy, mdy or ymd"));
        }
    }
}
