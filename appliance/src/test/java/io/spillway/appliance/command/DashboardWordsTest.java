package io.spillway.appliance.command;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.spillway.admin.call.S3Calls;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static io.spillway.appliance.command.DisasterScenario.await;
import static org.assertj.core.api.Assertions.assertThat;

/** What the pages say about an action is what it does on this appliance, and in whose name. */
@Isolated
@Tag("slow")
class DashboardWordsTest {
    @TempDir
    private static Path folder;
    @AutoClose
    private static DashboardSite site;

    @BeforeAll
    static void start() throws Exception {
        site = new DashboardSite(folder.resolve("data"));
    }

    @Test
    void theDeleteQuestionFollowsTheBucket() throws Exception {
        createBucket("plain", Map.of());
        assertQuestions("plain", "This cannot be undone.");

        setVersioning("plain", "Enabled");
        assertQuestions("plain", "A delete marker hides each object, and Undelete brings it back.");
        assertThat(site.html("/objects/plain?view=versions")).contains("This cannot be undone.");

        setVersioning("plain", "Suspended");
        assertQuestions("plain", "Versioning is suspended");

        createBucket("kept", Map.of());
        keepHistory("kept");
        assertQuestions("kept", "history for 7 days");
        assertThat(site.html("/objects/kept?view=versions")).contains("history for 7 days").doesNotContain("permanent");

        createBucket("locked", Map.of("x-amz-bucket-object-lock-enabled", "true"));
        assertQuestions("locked", "A delete marker hides each object");
        assertThat(site.html("/objects/locked?view=versions")).contains("under retention or a legal hold");
    }

    @Test
    void aDeleteIsRefusedOnceItsQuestionIsOutdated() throws Exception {
        createBucket("stale", Map.of());
        setVersioning("stale", "Enabled");
        String ofObject = site.deleteUrl("/objects/stale/object?key=note");
        String ofSelection = site.deleteUrl("/objects/stale");
        Map<String, String> selection = Map.of("object-0", ":note:");
        setVersioning("stale", "Suspended");

        assertThat(site.post(ofObject, selection)).contains("settings have changed");
        assertThat(site.post(ofSelection, selection)).contains("settings have changed");
        assertThat(site.post("/objects/stale/delete?key=note", selection)).contains("read the question again");
        assertThat(site.html("/objects/stale")).contains("Select note");

        String _ = site.post(site.deleteUrl("/objects/stale"), selection);
        assertThat(site.html("/objects/stale")).contains("This bucket is empty");
    }

    @Test
    void theDeleteQuestionSaysThatARuleExpiresHiddenVersions() throws Exception {
        createBucket("pruned", Map.of());
        setVersioning("pruned", "Enabled");
        site.call(S3Calls.send("PUT", "pruned", "", "lifecycle", """
                <LifecycleConfiguration><Rule><ID>old</ID><Status>Enabled</Status><Filter/>
                <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
                </Rule></LifecycleConfiguration>"""));

        assertQuestions("pruned", "only until a rule of this bucket expires its version");
    }

    @Test
    void anUploadFromTheBrowserNamesTheOperator() throws Exception {
        createBucket("drafts", Map.of());
        keepHistory("drafts");
        try (HttpClient browser = HttpClient.newHttpClient()) {
            URI url = URI.create(site.post("/objects/drafts/upload/whole?key=note", Map.of("a", "b")));
            assertThat(browser.send(HttpRequest.newBuilder(url).PUT(BodyPublishers.ofString("new")).build(),
                    BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        }

        await(() -> site.rest("/v1/protection/drafts/activity").contains("overwrites"));
        assertThat(site.rest("/v1/protection/drafts/activity")).contains("operator admin-token");
    }

    @Test
    void aKeyForAnotherAccountsBucketIsNotCalledReady() throws Exception {
        createBucket("ours", Map.of());

        assertThat(site.post("/settings/keys", Map.of("account", "guests", "bucket", "ours")))
                .contains("no access", "account default").doesNotContain("is ready");
        assertThat(site.post("/settings/keys", Map.of("account", "default", "bucket", "ours"))).contains("is ready");
        assertThat(site.succeed("key", "create", "--account", "guests", "--bucket", "ours")).contains("no access");
    }

    private static void assertQuestions(String bucket, String effect) throws Exception {
        for (String page : new String[]{"", "/object?key=note"}) {
            assertThat(site.html("/objects/" + bucket + page)).contains(effect).doesNotContain("Unless");
        }
    }

    private static void createBucket(String name, Map<String, String> headers) throws Exception {
        site.call(S3Calls.send(Map.of("method", "PUT", "account", "default", "bucket", name, "headers", headers)));
        site.call(S3Calls.send("PUT", name, "note", "", "text"));
    }

    private static void setVersioning(String bucket, String status) throws Exception {
        site.call(S3Calls.send("PUT", bucket, "", "versioning",
                "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>"));
    }

    private static void keepHistory(String bucket) throws Exception {
        site.succeed("policy", "apply", "--yes", Files.writeString(folder.resolve(bucket + ".yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { containers: [%1$s] }
                protect: { history: 7d }
                """.formatted(bucket)));
        await(() -> site.rest("/v1/protection/" + bucket).contains("\"since\""));
    }
}
