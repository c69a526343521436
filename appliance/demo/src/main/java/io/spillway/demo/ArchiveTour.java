package io.spillway.demo;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.spillway.admin.BillAnswer;
import io.spillway.admin.TransferAnswer.Volume;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.price.Money;

/**
 * The default tour: imports a folder, prices a policy, tiers through a crash, loses the node and restores it. It fails
 * unless the policy moves what the estimate said, and every file comes back intact.
 */
record ArchiveTour(Terminal terminal, SingleNode node, SourceTree source, DemoPolicy policy) implements Tour {
    private static final DataSize SCALED_SIZE = new DataSize(100L << 40);
    /** Without reads, a comparison would hide the fees for retrieval and egress. */
    private static final int READ_PERCENT = 1;

    @Override
    public String run() throws Exception {
        Narration narration = terminal.narration();
        narration.runStep("Start a node", () -> node.start());
        long objects = narration.runStep("Import the files", () -> importFolder(terminal, source));
        Volume due = narration.runStep("See the bill before anything moves", this::estimate);
        narration.runStep("Add an encrypted target, and apply the policy", () -> {
            node.addEncryptedTarget();
            terminal.showQuietly("policy", "apply", terminal.folder().policy(), "--yes");
        });
        narration.runStep("Start tiering, and kill the node in the middle of the run",
                () -> new KilledRun(terminal, node).perform(due));
        narration.runStep("Finish the run", () -> finishRun(due));
        narration.runStep("Read every file back over S3", () -> narration.printParagraph(newArchiveCheck(objects)
                .readBack(Set.of())));
        narration.runStep("Protect the files that stayed local", this::protect);
        narration.runStep("Lose the node, with its disk and its keys", node::destroy);
        narration.runStep("Restore it from the target and the recovery key", node::restore);
        narration.runStep("Export the bucket, and compare every file with its original", () -> {
            terminal.printAndRun("bucket", "export", DemoPolicy.BUCKET, terminal.folder().exported(), "--wait");
            narration.printParagraph(newArchiveCheck(objects).compareWith(terminal.folder().exported()));
        });
        return "Every imported file survived a crash and the loss of the node.";
    }

    /** Returns the number of imported objects. */
    static long importFolder(Terminal terminal, SourceTree source) throws Exception {
        List<Object> words = new ArrayList<>(List.of("bucket", "import", source.root(), DemoPolicy.BUCKET, "--wait"));
        Path own = terminal.folder().path().toRealPath();
        if (own.startsWith(source.root())) {
            words.addAll(List.of("--exclude", "/" + source.root().relativize(own)));
        }
        terminal.printAndRun(words.toArray());
        try (Administration administration = Administration.of(terminal.data())) {
            return administration.newestTransfer().progress().copied().objects();
        }
    }

    /** Returns what is due now. The target does not exist yet, so it is priced as a real service. */
    private Volume estimate() throws Exception {
        Narration narration = terminal.narration();
        terminal.writePolicy(policy.text());
        String place = node.cloud().pricingLocation();
        BillAnswer bill = terminal.showAndRead(BillAnswer.class, "policy", "simulate", terminal.folder().policy(),
                "--target", DemoPolicy.TARGET + "=" + place, "--read-rate", READ_PERCENT + "%");
        printOffers("These files", bill);
        printOffers("SCALED to " + SCALED_SIZE + " of such files",
                new ScaledEstimate(policy, place, READ_PERCENT / 100.0).estimateBill(source, SCALED_SIZE));
        narration.printLine("\n");
        narration.printParagraph("These are each provider's cheapest classes if " + READ_PERCENT
                + "% of the data is read each"
                + " month, without tax, audits, backups and protection. Prices: "
                + String.join("; ", bill.comparison().stream().map(BillAnswer.Offer::prices).distinct().toList())
                + ".");
        List<BillAnswer.Week> now = bill.weeks().stream().filter(week -> week.week() == 0).toList();
        return new Volume(now.stream().mapToLong(BillAnswer.Week::objects).sum(),
                now.stream().mapToLong(BillAnswer.Week::bytes).sum());
    }

    private void printOffers(String subject, BillAnswer bill) {
        TextTable table = new TextTable("PROVIDER:REGION:CLASS", "UPLOAD", "FIRST YEAR", "READS");
        bill.comparison().forEach(offer -> table.add(offer.place(), Money.of(offer.oneOff()).format(bill.currency()),
                Money.of(offer.firstYear()).format(bill.currency()), offer.reads()));
        terminal.narration().printLine("\n%s: the policy moves %s.\n%s".formatted(subject,
                new DataSize(bill.moved().bytes()), table));
    }

    private void finishRun(Volume due) throws Exception {
        terminal.showQuietly("policy", "run", DemoPolicy.NAME, "--wait");
        Volume tiered = ArchiveCheck.countTiered(appliance().s3());
        if (!tiered.equals(due)) {
            throw new DemoException("the estimate said " + due + ", but " + tiered + " were tiered; see "
                    + terminal.folder().log());
        }
        terminal.narration().printLine("""
                Due, by the estimate     %s
                Tiered, by S3 listing    %s
                Stored in the target     %s, compressed, with metadata backups""".formatted(due, tiered,
                new DataSize(node.cloud().storedBytes())));
    }

    private void protect() throws Exception {
        Instant begun = Instant.now();
        terminal.appendToPolicy("protect: { target: " + DemoPolicy.TARGET + ", every: 10s }");
        terminal.showQuietly("policy", "apply", terminal.folder().policy(), "--yes");
        node.awaitProtection(DemoPolicy.BUCKET, "a recovery point",
                bucket -> bucket.recoveryPoint() != null && bucket.recoveryPoint().isAfter(begun));
        terminal.printAndRun("bucket", "protection", DemoPolicy.BUCKET);
    }

    private ArchiveCheck newArchiveCheck(long objects) {
        return new ArchiveCheck(appliance().s3(), source, terminal.narration(), objects);
    }

    @Override
    public ApplianceChild appliance() {
        return node.appliance();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        appliance().printAddresses(terminal.narration(), terminal.commands());
        terminal.narration().printLine("\nThree things to try, from this folder in another terminal:");
        printSuggestions();
    }

    @Override
    public void printRestartSteps() throws DemoException {
        // A simulated cloud ends with the demo, and takes the tiered data with it.
        if (node.cloud().isFolder()) {
            terminal.narration().printLine("\nTo start the restored node again and get a link to its dashboard:");
            terminal.narration()
                    .printCommand(terminal.commands().formatSpillwayCommand("serve", "--data", terminal.data(), "--s3",
                            ApplianceChild.ANY_PORT, "--admin", ApplianceChild.ANY_PORT));
            terminal.narration().printLine("\nThen three things to try, from this folder in another terminal:");
            printSuggestions();
        }
    }

    private void printSuggestions() throws DemoException {
        String example = ArchiveCheck.findTiered(appliance().s3()).toString();
        terminal.suggestCommand("See where a file is stored, and why.", "object", "explain", example);
        terminal.suggestCommand("Bring it back to the local disk.", "object", "recall", example, "--wait");
        terminal.suggestCommand("Verify what the target holds.", "target", "audit", DemoPolicy.TARGET);
    }

    @Override
    public void close() {
        node.close();
    }
}
