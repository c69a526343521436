package io.spillway.appliance.command;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BillAnswer;
import io.spillway.policy.price.PriceBooks;
import io.spillway.policy.price.Tariff;
import io.spillway.policy.price.TariffId;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Bills, prices and cases, as authors use them without an appliance. */
@Tag("slow")
class BillCommandsTest {
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: default, containers: ["raw-*"] }
            rules:
              - { name: notes stay, when: 'object.extension == "md"', then: { hold: {} } }
              - { name: old, when: object.age > days(30), then: { tier: cold } }
            """;

    @TempDir
    private Path folder;

    private Path policy;
    private Path inventory;

    @BeforeEach
    void write() throws Exception {
        policy = Files.writeString(folder.resolve("archive.yaml"), POLICY);
        StringBuilder rows = new StringBuilder("key,size,modified\nread.md,99,2020-01-01T00:00:00Z\n");
        for (int object = 0; object < 5_000; object++) {
            rows.append("photos/").append(object).append(".jpg,61440,2020-01-01T00:00:00Z\n");
        }
        inventory = Files.writeString(folder.resolve("objects.csv"), rows);
    }

    /** 293 MiB in packs of 16 MiB: 19 uploads for 0.01 a thousand (sums have four places), and 0.286 GiB for 0.0125 a month. */
    @Test
    void theBillOfAnotherSystemsObjects() throws Exception {
        CommandRun run = simulate("--json");

        BillAnswer bill = AdminClient.read(run.out(), BillAnswer.class);
        assertThat(run.code()).isZero();
        assertThat(bill.currency()).isEqualTo("USD");
        assertThat(bill.objects()).isEqualTo(5_001);
        assertThat(bill.total().objects()).isEqualTo(5_000);
        assertThat(bill.rules().getFirst().requests()).isEqualTo(19);
        assertThat(bill.total().oneOff()).isCloseTo(0.0002, Offset.offset(1e-9));
        assertThat(bill.rules().getFirst().months()).hasSize(12)
                .allSatisfy(month -> assertThat(month).isCloseTo(0.00358,
                        Offset.offset(1e-4)));
        assertThat(bill.upkeep()).extracting(BillAnswer.Line::rule).containsExactly("(audits)", "(backups)");
        assertThat(bill.total().firstYear()).isCloseTo(
                0.0431 + bill.upkeep().stream().mapToDouble(BillAnswer.Line::firstYear).sum(), Offset.offset(1e-3));
        assertThat(bill.rules()).singleElement().satisfies(rule -> assertThat(rule.place()).isEqualTo(
                "aws:us-east-1:STANDARD_IA"));
        assertThat(run.out()).contains("\"complete\":true", "\"warnings\":[");
    }

    /** Deleted after 20 days, so each place's own minimum duration decides. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"cold|+20d", "[cold, near]|+300d"})
    void eachComparedPlaceCostsWhatItsOwnBillSays(String tier, String until) throws Exception {
        Files.writeString(policy, POLICY.replace("tier: cold", "tier: " + tier));
        Files.writeString(inventory, "key,size,modified\nfilm,900GB,2020-01-01T00:00:00Z\n");

        List<BillAnswer.Offer> offers = billAt("aws:us-east-1:GLACIER_IR", until).comparison().stream()
                .filter(offer -> offer.target().equals("cold")).toList();

        assertThat(offers)
                .extracting(offer -> offer.place().replaceFirst(":.*", offer.restoreHours() > 0 ? " archive" : ""))
                .containsExactlyInAnyOrder("aws", "aws archive", "azure", "azure archive", "b2");
        assertThat(offers).extracting(BillAnswer.Offer::firstYear).isSorted();
        for (BillAnswer.Offer offer : offers) {
            assertThat(offer.firstYear()).as(offer.place())
                    .isCloseTo(billAt(offer.place(), until).rules().getFirst().firstYear(), Offset.offset(0.01));
        }
    }

    private BillAnswer billAt(String place, String until) throws Exception {
        return AdminClient.read(
                CommandRun.of("policy", "simulate", policy, "--inventory", inventory, "--target", "cold=" + place,
                        "--target", "near=b2:us-west:standard", "--until", until, "--read-rate", "1%", "--json").out(),
                BillAnswer.class);
    }

    /** 100 GiB in 1,000 packs, which leave Azure for free. */
    @ParameterizedTest
    @CsvSource({"bulk, 2, 0.505", "expedited, 10, 5.005"})
    void aRehydrationPaysForAWeekOfItsHotCopy(String speed, double retrieval, double requests) {
        Tariff archive = PriceBooks.builtIn().find(new TariffId("azure", "eastus", "archive")).orElseThrow();

        assertThat(archive.estimateRecall(1000, 1000, 100L << 30, speed).cost().amount())
                .isCloseTo(retrieval + requests + 0.0004 + 2.08 * 7 / 30, Offset.offset(1e-9));
    }

    @ParameterizedTest
    @CsvSource({"expedited, 10, 1", "expedited, 1024, 103", "standard, 1024, 15"})
    void highPriorityRehydratesTenGibibytesAnHour(String speed, long gibibytes, int hours) {
        Tariff archive = PriceBooks.builtIn().find(new TariffId("azure", "eastus", "archive")).orElseThrow();

        assertThat(archive.estimateRecall(1, 1, (double) (gibibytes << 30), speed).hours()).isEqualTo(hours);
    }

    @Test
    void theBillForPeople() {
        CommandRun run = simulate("--local-cost", "20", "--speed", "1MB");

        assertThat(run.out().replaceAll("\n +", " ")).contains("Of 5,001 objects", "old",
                "tier to cold (aws:us-east-1:STANDARD_IA)",
                "moving pays after a month", "by month: ", "azure:eastus:Archive", "within 15 h",
                "What is due now will have moved by", "the given",
                "AWS price list for S3, 2026-10-15");
        assertThat(run.out().lines()).allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(80));
    }

    @Test
    void theBillAsAPageNeedsNothingElseAndRunsNothing() throws Exception {
        Files.writeString(policy, POLICY.replace("name: old", "name: '<script>alert(1)</script>'"));

        String page = simulate("--html").out();

        assertThat(page).startsWith("<!doctype html>")
                .contains("&lt;script&gt;alert(1)&lt;/script&gt;", "azure:eastus:Archive")
                .doesNotContain("<script", "http://", "https://", "src=");
    }

    @Test
    void whatIsMissingIsNamed() {
        assertThat(CommandRun.of("policy", "simulate", policy, "--inventory", inventory).err()).contains(
                "unknown target \"cold\"", "--target NAME=PROVIDER:REGION:CLASS");
        assertThat(CommandRun.of("policy", "simulate", policy, "--inventory", inventory, "--target",
                "cold=aws:us-east-1:GLACIER_R").err()).contains("no prices are known for aws:us-east-1:GLACIER_R",
                        "did you mean aws:us-east-1:GLACIER_IR?");
        assertThat(CommandRun.of("policy", "simulate", policy, "--inventory", inventory, "--target", "cold=aws")
                .err()).contains("names no place");
        assertThat(simulate("--read-rate", "5").err()).contains("write it as in 5%");
        assertThat(CommandRun.of("policy", "simulate", policy, "--inventory", folder.resolve("none"), "--target",
                "cold=b2:us-west:standard").err()).contains("there is no inventory");
    }

    @ParameterizedTest
    @CsvSource({"ansi", "utf 8"})
    void anUnknownEncodingIsRefusedWithExamples(String name) {
        CommandRun run = simulate("--encoding", name);

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("--encoding", "\"" + name + "\" is not a known encoding", "windows-1252")
                .doesNotContain("java.", "Exception");
    }

    @Test
    void twoTextsAreCompared() throws Exception {
        Path next = Files.writeString(folder.resolve("next.yaml"), POLICY.replace("object.age > days(30)",
                "object.size > 100000 && object.age > days(30)"));

        CommandRun run = CommandRun.of("policy", "diff", policy, next, "--inventory", inventory, "--target",
                "cold=aws:us-east-1:STANDARD_IA", "--local-cost", "aws:us-east-1:STANDARD");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).contains("old (cold)", "-5,000", "-0.05", "(gone)");
    }

    @Test
    void pricesAreListedShownAndChecked() throws Exception {
        Path contract = Files.writeString(folder.resolve("contract.yaml"), """
                apiVersion: spillway/v1
                prices: aws
                currency: USD
                source: our contract
                date: 2026-12-01
                regions:
                  us-east-1:
                    classes:
                      STANDARD_IA: { storage: 0.001, put: 0 }
                """);

        assertThat(CommandRun.of("target", "prices", "list").out()).contains("aws:eu-west-3:DEEP_ARCHIVE",
                "b2:us-west:standard");
        assertThat(CommandRun.of("target", "prices", "show", "aws:us-east-1:GLACIER").out()).contains(
                "restore, bulk, up to 12 h",
                "billed for 90 days at least", "billed with 40 KiB more");
        assertThat(CommandRun.of("target", "prices", "check", contract).out())
                .contains("is valid; it has prices for 1 storage class");
        assertThat(AdminClient.read(simulate("--json", "--prices", contract.toString()).out(), BillAnswer.class).total()
                .oneOff()).isZero();
        Files.writeString(contract, Files.readString(contract).replace("0.001", "cheap"));
        CommandRun wrong = CommandRun.of("target", "prices", "check", contract);
        assertThat(wrong.code()).isEqualTo(1);
        assertThat(wrong.out()).contains(":9:", "\"cheap\" is not a price", "remedy: ");
    }

    @Test
    void casesBesideAPolicyAreTriedAndWhatTheyLeaveOutIsTold() throws Exception {
        Path cases = Files.writeString(folder.resolve("archive.cases.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                cases:
                  - name: old photos go
                    given: { key: a.jpg, size: 2MiB, created: 2026-01-01 }
                    at: 2026-03-01
                    expect: { rule: old, action: tier to cold, due: 2026-01-31 }
                  - name: young ones stay
                    given: { key: a.jpg, size: 2MiB, created: 2026-01-01 }
                    at: 2026-01-02
                    expect: { rule: none, due: 2026-01-31 }
                """);

        CommandRun good = CommandRun.of("policy", "test", policy);
        Files.writeString(cases, Files.readString(cases).replace("rule: none", "rule: old"));
        CommandRun bad = CommandRun.of("policy", "test", policy);

        assertThat(good.code()).as(good.out() + good.err()).isZero();
        assertThat(good.out()).contains("2 of 2 cases pass", "1 of 2 rules decide in some case; not tried: notes stay",
                "object.extension == \"md\" is false in every case");
        assertThat(bad.code()).isEqualTo(1);
        assertThat(bad.out()).contains(
                "archive.cases.yaml:8: young ones stay: expected rule \"old\", and no rule matches",
                "false    object.age > 30 days (it is 1 day)", "1 of 2 cases pass");
    }

    @Test
    void aCaseMayGiveTags() throws Exception {
        Path tagged = Files.writeString(folder.resolve("tagged.yaml"), """
                apiVersion: spillway/v1
                policy: tagged
                applies: { containers: ["*"] }
                rules:
                  - { name: kept, when: '"keep" in object.tags', then: { hold: {} } }
                  - { name: apollo, when: 'tag("project") == "apollo"', then: { tier: cold } }
                """);
        Path cases = Files.writeString(folder.resolve("tagged.cases.yaml"),
                """
                        apiVersion: spillway/v1
                        policy: tagged
                        cases:
                          - { name: apollo goes, given: { tags: { project: apollo } }, at: 2026-03-01, expect: { rule: apollo } }
                          - { name: kept, given: { tags: { project: apollo, keep: } }, at: 2026-03-01, expect: { rule: kept } }
                          - { name: others stay, given: { tags: {} }, at: 2026-03-01, expect: { rule: none } }
                        """);

        CommandRun good = CommandRun.of("policy", "test", tagged);
        Files.writeString(cases, Files.readString(cases).replace("tags: {}", "tags: 7"));

        assertThat(good.out()).as(good.err()).contains("3 of 3 cases pass");
        assertThat(CommandRun.of("policy", "test", tagged).err()).contains("\"tags\" has to be a mapping");
    }

    @Test
    void aCaseMayExpectAStoragePolicy() throws Exception {
        Path cooling = Files.writeString(folder.resolve("cooling.yaml"), """
                apiVersion: spillway/v1
                policy: cooling
                applies: { containers: ["*"] }
                rules:
                  - { name: cool down, when: object.idle > days(30), then: { store: archive-disks } }
                """);
        Files.writeString(folder.resolve("cooling.cases.yaml"),
                """
                        apiVersion: spillway/v1
                        policy: cooling
                        cases:
                          - name: not read
                            given: { created: 2026-01-01 }
                            at: 2026-03-01
                            expect: { action: store as archive-disks, due: 2026-01-31 }
                          - { name: read, given: { created: 2026-01-01, read: 2026-02-20 }, at: 2026-03-01, expect: { rule: none } }
                        """);

        CommandRun good = CommandRun.of("policy", "test", cooling);
        assertThat(good.out()).as(good.err()).contains("2 of 2 cases pass");
    }

    @Test
    void aCaseMayNameAPairOfTargetsInEitherOrder() throws Exception {
        Path paired = Files.writeString(folder.resolve("paired.yaml"), """
                apiVersion: spillway/v1
                policy: paired
                applies: { containers: ["*"] }
                rules:
                  - { name: both, when: object.size > 0, then: { tier: [near, far] } }
                """);
        Files.writeString(folder.resolve("paired.cases.yaml"), """
                apiVersion: spillway/v1
                policy: paired
                cases:
                  - { name: as written, given: { size: 5 }, at: 2026-03-01, expect: { action: tier to near+far } }
                  - { name: by name, given: { size: 5 }, at: 2026-03-01, expect: { action: tier to far+near } }
                  - { name: another one, given: { size: 5 }, at: 2026-03-01, expect: { action: tier to near+fat } }
                """);

        assertThat(CommandRun.of("policy", "test", paired).out()).contains("2 of 3 cases pass",
                "another one: expected action \"tier to near+fat\", and it is \"tier to far+near\"");
    }

    @Test
    void aRowThatCannotBeReadIsInEveryFormOfTheBill() throws Exception {
        Files.writeString(inventory, "broken,x,2020-01-01T00:00:00Z\n", StandardOpenOption.APPEND);

        CommandRun json = simulate("--json");

        BillAnswer bill = AdminClient.read(json.out(), BillAnswer.class);
        assertThat(json.code()).isEqualTo(4);
        assertThat(bill.total().complete()).isFalse();
        assertThat(bill.unread())
                .isEqualTo(new BillAnswer.Unread(1, List.of("objects.csv, line 5003: \"x\" is not a size in bytes")));
        assertThat(simulate("--html").out()).contains("1 row of the inventory could not be read", "line 5003");
    }

    @Test
    void withoutAReadableRowThereIsNoBill() throws Exception {
        Files.writeString(inventory, "key,size,modified\na,5,3/4/2019\n");

        CommandRun run = simulate();

        assertThat(run.code()).isOne();
        assertThat(run.out()).isEmpty();
        assertThat(simulate("--date-order", "mdy").code()).isZero();
    }

    @Test
    void aHoldThatMatchesNothingIsNamed() throws Exception {
        assertThat(warnings()).noneMatch(warning -> warning.contains("matched nothing"));

        Files.writeString(policy, POLICY.replace("\"md\"", "\"MD\""));

        assertThat(warnings()).anyMatch(warning -> warning.startsWith("rule \"notes stay\" matched nothing"));
    }

    @Test
    void theTimesOfFilesBesideThoseOfUploadsAreCompared() throws Exception {
        Files.writeString(inventory, "key,size,modified,mtime\na,5," + Instant.now() + ",2019-03-04\n");

        assertThat(warnings())
                .anyMatch(warning -> warning.matches("rule \"old\" matches 0 .* would match 1 by object.fileAge.*"));
    }

    @Test
    void aBookInAnotherCurrencyInheritsNoAmounts() throws Exception {
        String book = book("EUR", "aws", "us-east-1", "STANDARD_IA");

        BillAnswer bill = AdminClient.read(simulate("--json", "--prices", book, "--read-rate", "5%").out(),
                BillAnswer.class);

        assertThat(bill.currency()).isEqualTo("EUR");
        assertThat(bill.total().complete()).isFalse();
        assertThat(bill.total().oneOff()).isZero();
        assertThat(bill.warnings())
                .anyMatch(warning -> warning.contains("are in USD, so those that this book leaves out"));
    }

    @ParameterizedTest
    @CsvSource({"aws, us-east1, STANDARD_IA", "aws, us-east-1, STANDARD-IA", "amazon, us-east-1, STANDARD_IA",
            "aws., us-east-1, STANDARD_IA", "aws, us-esat-1, STANDARD_IA", "aws, us-east-1, STANDART_IA"})
    void aMisspeltPlaceFailsTheCheckAndIsNamedInTheBill(String provider, String region, String storageClass)
            throws Exception {
        String book = book("USD", provider, region, storageClass);

        CommandRun check = CommandRun.of("target", "prices", "check", book);

        assertThat(check.code()).isOne();
        assertThat(check.out()).contains("did you mean aws:us-east-1:STANDARD_IA?");
        assertThat(warnings("--prices", book))
                .anyMatch(warning -> warning.contains("changes no price that this estimate uses"));
    }

    @Test
    void aRegionWithoutKnownPricesPassesTheCheck() throws Exception {
        assertThat(
                CommandRun.of("target", "prices", "check", book("USD", "aws", "ap-southeast-7", "STANDARD_IA")).code())
                .isZero();
    }

    @Test
    void aPolicyMayComeFromWindowsAndLookAlikesAreNamed() throws Exception {
        Files.writeString(policy, "\ufeff" + POLICY.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
        assertThat(simulate().code()).isZero();

        for (String odd : List.of(POLICY.replace("policy: ", "policy:\u00a0"), POLICY.replace("  - ", "\u00a0 - "),
                POLICY.replace("age >", "age\u00a0>"))) {
            Files.writeString(policy, odd);
            assertThat(simulate().err()).contains("no-break space (U+00A0)");
        }
    }

    @Test
    void anS3ListingHasNoFileTimes() throws Exception {
        Files.writeString(policy, POLICY.replace("object.age", "object.fileAge"));
        Files.writeString(inventory, "2019-03-24 10:20:30          5 a\n");

        assertThat(warnings()).anyMatch(warning -> warning.contains("upload times, not the file times"));
        assertThat(simulate().out()).contains("Of 1 object (");
    }

    @Test
    void theCheckPointsAtTheMistake() throws Exception {
        assertThat(CommandRun.of("target", "prices", "check", book("USD", "amazon", "us-east-1", "STANDARD")).out())
                .contains("prices: amazon");
        assertThat(CommandRun.of("target", "prices", "check", book("USD", "aws", "us-east1", "STANDARD")).out())
                .contains("  us-east1:");
        Path book = Path.of(book("USD", "aws", "us-east-1", "STANDARD"));
        Files.writeString(book, Files.readString(book).replace("0.001", "23"));
        assertThat(CommandRun.of("target", "prices", "check", book).out()).contains("warning: ", "not that of a TB");
    }

    private List<String> warnings(String... more) throws Exception {
        return AdminClient
                .read(simulate(Stream.concat(Stream.of("--json"), Stream.of(more)).toArray(String[]::new)).out(),
                        BillAnswer.class)
                .warnings();
    }

    private String book(String currency, String provider, String region, String storageClass) throws Exception {
        return Files.writeString(folder.resolve("book.yaml"), """
                apiVersion: spillway/v1
                prices: %s
                currency: %s
                source: our contract
                date: 2026-12-01
                regions:
                  %s:
                    classes:
                      %s: { storage: 0.001 }
                """.formatted(provider, currency, region, storageClass)).toString();
    }

    private CommandRun simulate(String... more) {
        List<Object> words = new ArrayList<>(List.of("policy", "simulate", policy, "--inventory", inventory,
                "--target", "cold=aws:us-east-1:STANDARD_IA"));
        words.addAll(List.of(more));
        return CommandRun.of(words.toArray());
    }
}
