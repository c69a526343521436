package io.spillway.system.pages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.microsoft.playwright.options.RequestOptions;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Bucket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Deletions in the object browser that race a write or partly fail. */
@Tag("faults")
class DeletionPagesIT {
    @AutoClose
    private static ApplianceProcess appliance;
    @AutoClose
    private static Console console;
    private static Path data;
    private static BrowserPages ui;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        console = Console.open();
        ui = new BrowserPages(console);
        data = folder.resolve("data");
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(data));
        console.logIn(appliance);
    }

    @Test
    void aStalePageDoesNotDeleteTheObjectThatReusedVersionNull() throws Exception {
        try (Bucket bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "reused")) {
            bucket.create();
            configure("reused", "versioning",
                    "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>");
            bucket.put("a:b", new byte[]{1});
            console.go("/objects/reused/object?key=a:b&version=null");
            bucket.put("a:b", new byte[]{2});
            ui.button("Delete version").click();
            ui.shows("was overwritten");
            console.page().reload();
            ui.submit("Delete version");
            assertThat(bucket.keys()).isEmpty();

            bucket.delete("a:b");
            console.go("/objects/reused?view=versions");
            bucket.put("a:b", new byte[]{3});
            ui.failToDeleteAll("was overwritten");
            assertThat(bucket.read("a:b").orElseThrow()).containsExactly(3);
            bucket.delete("a:b");
            console.go("/objects/reused?view=versions");
            ui.deleteAll();
            ui.shows("This bucket is empty");
        }
    }

    @Test
    void aPartialDeletionIsAuditedWithItsCount() throws Exception {
        try (Bucket bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "partial")) {
            bucket.create();
            List.of("a/1", "a/2", "a/3").forEach(bucket::putNew);
            configure("partial", "policy", """
                    {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*",
                     "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::partial/a/2"}]}""");
            console.go("/objects/partial");
            ui.failToDeleteAll("(AccessDenied a/2). At least 2 had been deleted");
            assertThat(bucket.keys()).containsExactly("a/2");
            console.go("/settings/changes");
            ui.shows("bucket partial, deleted 2");
        }
    }

    private static void configure(String bucket, String subresource, String document) throws Exception {
        var response = console.page().request().post(appliance.admin() + "/v1/s3/requests", RequestOptions.create()
                .setHeader("Authorization", "Bearer " + Files.readString(data.resolve("admin-token")).strip())
                .setData(Map.of("method", "PUT", "bucket", bucket, "query", subresource, "body", document)));
        assertThat(response.status()).as(response.text()).isEqualTo(200);
    }
}
