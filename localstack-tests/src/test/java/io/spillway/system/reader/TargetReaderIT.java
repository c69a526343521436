package io.spillway.system.reader;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.FreePorts;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.python.PythonTool;
import io.spillway.system.release.Release;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Has a node write sample targets, stops it, and runs the checks of reader/reader_test.py on them. */
class TargetReaderIT {
    @TempDir
    Path folder;

    @Test
    void readsWhatThisBuildWrote() throws Exception {
        writeAndRead(launch -> EmbeddedAppliance.start(launch.with("tier.busy-rate-limit=1GiB")),
                CommandProcess::within, /* freesShare= */ true);
    }

    @Test
    @Tag("releases") // building that release takes minutes
    void readsWhatFormat25Wrote() throws Exception {
        Path jars = Release.FORMAT_25.lib();
        writeAndRead(launch -> ApplianceProcess.start(launch.with("tier.beside-clients=1GiB").of(jars)),
                words -> CommandProcess.ofRelease(jars, words), /* freesShare= */ false);
    }

    private interface Starter {
        RunningAppliance start(Launch launch) throws Exception;
    }

    private void writeAndRead(Starter starter, SampleTargets.Commands commands, boolean freesShare) throws Exception {
        int swiftPort = FreePorts.reserve();
        Launch launch = Launch.on(folder.resolve("data")).with("s3.sse-c-over-http=true", "metachunk.size=1MiB",
                "tier.release-grace=0s", "tier.interval=200ms", "swift.address=127.0.0.1:" + swiftPort);
        Path cloudData = folder.resolve("cloud");
        try (var cloud = EmbeddedAppliance.start(Launch.on(cloudData))) {
            try (var node = starter.start(launch); var sample = new SampleTargets(folder, node.s3(), commands)) {
                sample.write(swiftPort, cloud.s3(), cloudData, freesShare);
            }
            SampleTargets.download(folder, cloud.s3(), cloudData);
        }
        PythonTool.Run checks = PythonTool.installed("reader", "/reader/requirements.lock")
                .run(List.of("-B", "src/test/resources/reader/reader_test.py"), Map.of("SAMPLE", folder.toString()));
        assertThat(checks.code()).as(checks.output()).isZero();
    }
}
