package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.cloud.api.machine.RentedMachines.RestoreOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

class RemoteRestoreTest {
    @TempDir
    Path folder;

    private static RestoreOrder order(String... words) throws Exception {
        return RemoteRestore.toRestoreOrder(new CommandLine(new RestoreCommand()).parseArgs(words));
    }

    @Test
    void filesTravelByTheirContents() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "abc");

        RestoreOrder order = order("--from", "cold", "--type", "s3", "--read-only", "--recovery-key", key.toString());

        assertThat(order.arguments()).containsExactly("--from=cold", "--type=s3", "--read-only");
        assertThat(order.files()).containsExactly(new RestoreOrder.FileOption("--recovery-key", "YWJj"));
    }

    @Test
    void aFolderOfThisMachineIsRefusedBeforeAnythingIsRented() {
        CommandRun run = CommandRun.of("site", "launch", "rescue", "--provider", "none", "--type", "t3.large",
                "--volume", "50GB", "--restore", "--", "--from", "cold", "--type", "directory", "--path", folder);

        assertThat(run.err()).contains("--path has no meaning");
    }

    @Test
    void aBadPatternIsRefusedBeforeAnythingIsRented() {
        CommandRun run = CommandRun.of("site", "launch", "rescue", "--provider", "none", "--type", "t3.large",
                "--volume", "50GB", "--buckets", "raw,photos", "--data", folder);

        assertThat(run.err()).contains("is not a bucket pattern");
    }
}
