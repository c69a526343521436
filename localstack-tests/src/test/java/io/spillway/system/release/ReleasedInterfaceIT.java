package io.spillway.system.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import io.spillway.system.appliance.PackagedAppliance;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A program written against a release keeps working. */
@Order(1)
class ReleasedInterfaceIT {
    /** The field is there, and null: see docs/operations/upgrade.md. */
    private static final String NO_LONGER_COMPUTED = "explain plain/sliced .placement.metachunks[].remote.sha256 string";

    /** The manual leaves out old spellings of commands, so CommandGrammarTest asks the parser for those. */
    @Test
    void noSettingMetricRouteOrFieldIsGone() throws Exception {
        Set<String> today = PublicInterface.of(Path.of("..").toAbsolutePath().normalize());
        assertThat(Release.values()).allSatisfy(release -> assertThat(missing(release, "interface.txt", today))
                .filteredOn(line -> !line.matches("(command|flag) spillway (?!demo).*"))
                .as("gone since %s; keep an alias", release).isEmpty());
    }

    @Test
    void theLatestReleasesProgramGetsTheSameExitCodesAndFields(@TempDir Path folder) throws Exception {
        runProgram(Release.latest(), folder);
    }

    static Set<Release> olderReleases() {
        return EnumSet.complementOf(EnumSet.of(Release.latest()));
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    @Tag("releases")
    void anOlderReleasesProgramGetsTheSameExitCodesAndFields(Release release, @TempDir Path folder) throws Exception {
        runProgram(release, folder);
    }

    private static void runProgram(Release release, Path folder) throws Exception {
        ReleaseProgram program = new ReleaseProgram(release, PackagedAppliance.lib(), folder);
        program.run();
        assertThat(missing(release, "answers.txt", program.transcript())).as("changed since %s", release)
                .isEqualTo(release == Release.FORMAT_1 ? List.of(NO_LONGER_COMPUTED) : List.of());
    }

    private static List<String> missing(Release release, String file, Set<String> today) throws IOException {
        List<String> released = Files.readAllLines(release.fixture(file));
        assertThat(released).hasSizeGreaterThan(100);
        return released.stream().filter(line -> !today.contains(line)).toList();
    }
}
