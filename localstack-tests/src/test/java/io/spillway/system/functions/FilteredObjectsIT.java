package io.spillway.system.functions;

import java.awt.image.BufferedImage;
import java.nio.file.Path;
import java.util.List;
import javax.imageio.ImageIO;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.identity.IdentityScripts;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Copies and conditional writes of objects that a function transforms or Swift joins, and dry runs of denied writes. */
@Tag("faults")
class FilteredObjectsIT {
    @Test
    void originalsSurviveJoinedETagsMatchAndDryRunsAreAuthorised(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        Path picture = folder.resolve("picture.png");
        ImageIO.write(new BufferedImage(4, 4, BufferedImage.TYPE_INT_RGB), "png", picture.toFile());
        PythonTool python = PythonTool.installed("swift", "/clients/swift.lock");
        try (ApplianceProcess node = ApplianceProcess
                .start(ApplianceProcess.Launch.on(data).with("swift.address=127.0.0.1:0"))) {
            String login = node.output().lines().filter(line -> line.startsWith("swift ")).toList().getLast()
                    .substring("swift ".length());
            IdentityScripts.run(python, "filtered_objects.py", node, data, login, picture, "fill");
            deploy("redact", "get:box/g/", data);
            IdentityScripts.run(python, "filtered_objects.py", node, data, login, picture, "functions", "large_objects",
                    "deny_writes");
            for (String name : List.of("tagger", "thumbnail")) {
                deploy(name, "created:box/in/", data);
                assertThat(CommandProcess.within("function", "test", name, "box/picture", "--data", data).toString())
                        .containsPattern("access denied to (tag|write)_object on box/.*picture")
                        .contains("has not succeeded");
            }
        }
    }

    private static void deploy(String example, String trigger, Path data) {
        assertThat(CommandProcess.within("function", "deploy",
                "../core-cluster/functions/examples/wasm/" + example + ".wasm",
                "--name", example, "--on", trigger, "--data", data)).matches(run -> run.code() == 0);
    }
}
