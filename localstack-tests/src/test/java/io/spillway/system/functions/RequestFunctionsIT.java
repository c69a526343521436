package io.spillway.system.functions;

import java.nio.file.Path;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.identity.IdentityScripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
/** Functions on GET and PUT, through boto3. */
class RequestFunctionsIT {
    private static final Path REDACT = Path.of("../core-cluster/functions/examples/wasm/redact.wasm");

    @Test
    void noRequestBypassesAFunctionAlsoRightAfterARestart(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        try (ApplianceProcess node = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            IdentityScripts.run("request_functions.py", node, data, "fill");
            assertThat(CommandProcess.within("function", "deploy", REDACT, "--name", "reads", "--on", "get:mail/out/",
                    "--data", data)).matches(run -> run.code() == 0);
            assertThat(CommandProcess.within("function", "deploy", REDACT, "--name", "writes", "--on", "put:mail/in/",
                    "--filter", "object.key.endsWith('.txt')", "--data", data)).matches(run -> run.code() == 0);
        }
        try (ApplianceProcess node = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            IdentityScripts.run("request_functions.py", node, data, "check");
            assertThat(CommandProcess.within("object", "search", "mail", "tag:kind=letter", "--data", data).out())
                    .contains("free", "out/a").doesNotContain("binary");
        }
    }
}
