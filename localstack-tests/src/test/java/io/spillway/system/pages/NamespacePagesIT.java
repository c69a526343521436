package io.spillway.system.pages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** An operator creates and selects a namespace, and works in it. */
@Tag("faults")
class NamespacePagesIT {
    @Test
    void thePagesShowTheSelectedNamespace(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        try (var node = ApplianceProcess.start(Launch.on(data).with("buckets=only-main"));
                Console console = Console.open()) {
            var page = console.page();
            console.logIn(node);
            console.go("/namespaces");
            page.fill("[name=name]", "lab");
            page.fill("[name=region]", "eu-lab-1");
            console.press("Save the namespace");
            console.press("Select lab");
            CommandLine cli = CommandLine.of(data);
            cli.done("key create --account research --namespace lab");
            cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --namespace lab --type directory --path",
                    folder.resolve("cold"));
            console.go("/objects");
            page.locator("form:has([name=account])")
                    .evaluate("form => { form.bucket.value = 'photos'; form.requestSubmit(); }");
            page.waitForURL("**/objects/photos");
            page.locator("input[type=file]").first()
                    .setInputFiles(Files.writeString(folder.resolve("note.txt"), "text"));
            page.waitForSelector("a:text('note.txt')");
            for (String path : List.of("/", "/objects", "/objects/lab~photos", "/objects/photos/settings",
                    "/objects/lab~photos/object?key=note.txt",
                    "/usage", "/insights", "/policies", "/targets", "/work", "/jobs", "/sites", "/functions",
                    "/settings",
                    "/settings/identities", "/editor")) {
                console.go(path);
                assertThat(page.innerText("main")).as(path).contains("Namespace lab").doesNotContain("only-main");
            }
            cli.done("policy apply --yes --namespace lab",
                    Files.writeString(folder.resolve("draft.yaml"), page.inputValue("textarea[name=text]")));
            console.readable(Map.of("namespaces", "/namespaces", "namespace-policy", "/policies/lab~archive",
                    "namespace-overview", "/"));
        }
    }
}
