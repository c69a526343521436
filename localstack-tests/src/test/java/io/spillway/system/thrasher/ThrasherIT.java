package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.release.Release;
import io.spillway.system.thrasher.Plan.Feature;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The fixed seeds, or those that the properties in docs/internals/thrasher.md choose. */
@Order(1)
class ThrasherIT {
    /** CI runs only the seeds of the hidden faults and of the share, because the others take minutes. */
    private static final boolean ALL_SEEDS = Boolean.getBoolean("spillway.faults");
    /** Eight random steps on two sites, and on three nodes. */
    private static final String FIXED_SEEDS = ALL_SEEDS ? "779,152" : "";
    /** Its one step replicates, tiers, reads and recalls a large object across a line with faults. */
    private static final long WIDE_AREA_SEED = 1239;
    /** Given only these actions and writes, it draws these in their order. */
    private static final long PROTECTION_SEED = 123953;
    private static final List<String> PROTECTION_STEPS = List.of("rollback", "await-recovery-point", "restore");

    /** Its one step offloads, frees and puts back a share on a single node. */
    private static final long SHARE_SEED = 40902;
    private static final long HIDDEN_FAULTS_SEED = 4255;
    private static final List<String> HIDDEN_FAULTS_STEPS = List.of("delete-packs", "delete-backups");

    private static List<String> listed(String property, String otherwise) {
        return Stream.of(System.getProperty(property, otherwise).split(",", -1)).filter(word -> !word.isEmpty())
                .toList();
    }

    static Stream<Plan> plans() {
        boolean fixed = System.getProperty("thrasher.seeds") == null && System.getProperty("thrasher.minutes") == null;
        Set<String> without = Set.copyOf(listed("thrasher.without", fixed ? "hidden-faults,b2-target,shares" : ""));
        assertThat(without).as("thrasher.without").isSubsetOf(Stream.concat(Thrasher.ACTIONS.stream().map(Action::name),
                Stream.of(Feature.values()).map(Feature::toString)).toList());
        int minutes = Integer.getInteger("thrasher.minutes", 0);
        Instant end = Instant.now().plus(Duration.ofMinutes(minutes));
        Stream<Long> seeds = minutes == 0
                ? listed("thrasher.seeds", FIXED_SEEDS).stream().map(Long::valueOf)
                : Stream.iterate(new Random().nextLong(1_000, 1_000_000_000), _ -> Instant.now().isBefore(end),
                        seed -> seed + 1);
        Stream<Plan> plans = seeds
                .map(seed -> new Plan(seed, Integer.getInteger("thrasher.steps", minutes == 0 ? 8 : 16), without));
        if (!fixed) {
            return plans;
        }
        if (ALL_SEEDS) {
            plans = Stream.concat(plans, Stream.of(new Plan(WIDE_AREA_SEED, 1, without),
                    limitedTo(PROTECTION_STEPS, PROTECTION_SEED, without)));
        }
        return Stream.concat(plans, Stream.of(limitedTo(HIDDEN_FAULTS_STEPS, HIDDEN_FAULTS_SEED, Set.of()),
                limitedTo(List.of("offload-share"), SHARE_SEED, Set.of())));
    }

    private static Plan limitedTo(List<String> steps, long seed, Set<String> without) {
        return new Plan(seed, steps.size(), Stream.concat(without.stream(), Thrasher.ACTIONS.stream().map(Action::name)
                .filter(name -> !steps.contains(name) && !name.equals("write"))).collect(Collectors.toSet()));
    }

    private static Path build() throws Exception {
        String build = System.getProperty("thrasher.build", PackagedAppliance.lib().toString());
        return build.startsWith("FORMAT_") ? Release.valueOf(build).lib() : Path.of(build).toAbsolutePath();
    }

    @ParameterizedTest
    @MethodSource("plans")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void nothingIsLostSilently(Plan plan, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Instant begun = Instant.now();
        String outcome = "FAILED";
        try {
            outcome = "passed " + Thrasher.run(plan, build(), folder);
        } catch (AssertionError e) {
            // A long run reports its failures only at the end.
            outcome += ", see " + Files.writeString(folder.resolve("failure.txt"), e.getMessage());
            throw e;
        } finally {
            System.out.printf("%s, %d s, %s%n", plan, Duration.between(begun, Instant.now()).toSeconds(), outcome);
        }
    }
}
