package io.spillway.dashboard;

import java.net.InetAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import gg.jte.generated.precompiled.JteproblemGenerated;
import gg.jte.generated.precompiled.JtesitesGenerated;
import gg.jte.generated.precompiled.cluster.JtesalvageGenerated;
import gg.jte.generated.precompiled.objects.JtebucketGenerated;
import gg.jte.generated.precompiled.objects.JteexpiredGenerated;
import gg.jte.generated.precompiled.objects.JtegoneGenerated;
import gg.jte.generated.precompiled.objects.JteobjectGenerated;
import gg.jte.generated.precompiled.part.JtepromotionGenerated;
import gg.jte.generated.precompiled.policy.JtecheckGenerated;
import gg.jte.generated.precompiled.settings.JtewebhooksGenerated;
import io.micronaut.http.HttpRequest;
import io.spillway.admin.AdminClient;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.ListingAnswer;
import io.spillway.admin.PlacementAnswer;
import io.spillway.admin.SalvageAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.admin.StatisticsAnswer;
import io.spillway.admin.WebhookAnswer;
import io.spillway.admin.WorkState;
import io.spillway.cluster.api.access.Client;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Sessions.Session;
import io.spillway.dashboard.Visit.Template;
import io.spillway.dashboard.WebhookPages.Row;
import io.spillway.dashboard.WebhookPages.Webhooks;
import io.spillway.dashboard.objects.Deletion;
import io.spillway.dashboard.objects.ExpiredPages.Expired;
import io.spillway.dashboard.objects.Folder;
import io.spillway.dashboard.objects.FolderPages.Listing;
import io.spillway.dashboard.objects.ObjectPages.Explained;
import io.spillway.dashboard.objects.ObjectPages.Gone;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Whoever may write an object chooses its key, and the operator's browser shows it. */
class HostileNamesTest {
    private static final Places PLACES = new Places(List.of("cold"));
    static final Visit VISIT = new Visit(new Session("id", "proof", "token", "anna", "operator"), NamespaceName.DEFAULT,
            "/objects",
            new Client(InetAddress.getLoopbackAddress(), false), new AdministrationApi() {
                @Override
                public AdminClient client(String token, Client browser) {
                    throw new IllegalStateException("templates ask nothing");
                }

                @Override
                public Client clientOf(HttpRequest<?> request) {
                    throw new IllegalStateException("templates ask nothing");
                }

                @Override
                public URI address() {
                    return URI.create("http://127.0.0.1:1");
                }
            });

    @ParameterizedTest
    @ValueSource(strings = {"<script>alert(1)</script>", "\"><img src=x onerror=alert(1)>", "' onfocus=alert(1) x='",
            "javascript:alert(1)", "</title><script>alert(1)</script>", "${7*7}#{7*7}",
            "</textarea><svg/onload=alert(1)>"})
    void namesAreText(String name) {
        Instant now = Instant.now();
        String listing = page(out -> JtebucketGenerated.render(out, null, VISIT, new Listing(
                new Folder("photos", name, "name", name, name),
                new FolderAnswer("default", name, List.of(name + "/"), List.of(new FolderAnswer.FolderEntry(name, "",
                        true, 5L, now, name, name,
                        new ListingAnswer.Entry(name, 5, now, null, "cold", true, false, "tier to cold", now, name,
                                false))),
                        name, null, null),
                PLACES, ""), new Deletion(null)));
        String object = page(out -> JteobjectGenerated.render(out, null, VISIT, new Explained(
                new PlacementAnswer("photos", name, "v", "default", 5, name, now, Map.of(name, name), "single", name,
                        name, name, List.of(new PlacementAnswer.Version(name, now, null, name, null),
                                new PlacementAnswer.Version(name, now, 5L, name, name)),
                        List.of()),
                new HistoryAnswer(
                        new HistoryAnswer.Transition("i", "tier to cold", "abandoned", "p", 1L, name, now, now,
                                name, now, null, name),
                        new HistoryAnswer.Proof("whole", now, name, now, null), null, null, null, null, null,
                        List.of(new ExpiredAnswer.Expired(name, name, 5, false, now, now, name, name)), name, null),
                true, PLACES, Map.of()), new Deletion(null)));
        String gone = page(out -> JtegoneGenerated.render(out, null, VISIT, new Gone("photos", name,
                new HistoryAnswer(null, null, null, null, null, null, new HistoryAnswer.Deleted(name, now, name, name),
                        List.of(), name, null),
                Optional.empty())));
        String webhooks = page(out -> JtewebhooksGenerated.render(out, null, VISIT, new Webhooks(List.of(new Row(
                new WebhookAnswer("indexer", "*", name, name, true, true, 1, 9, name),
                List.of(new WebhookAnswer.FailureAnswer(now, name, name, name)))))));
        String expired = page(out -> JteexpiredGenerated.render(out, null, VISIT, new Expired("photos",
                new ExpiredAnswer(List.of(new ExpiredAnswer.Expired(name, name, 5, false, now, now, name, name)),
                        List.of(new ExpiredAnswer.Held(name, 1, now)), name))));
        String problem = page(out -> JteproblemGenerated.render(out, null, VISIT, name));
        String check = page(out -> JtecheckGenerated.render(out, null, VISIT,
                new CheckAnswer(false, name, List.of(name), List.of(new CheckAnswer.Finding(1, 1, name, name)))));

        SiteAnswer site = new SiteAnswer(SiteAnswer.Role.FOLLOWS, name, name, 1, List.of(name), now, now, List.of(
                new SiteAnswer.BucketAnswer(name, true, 0, 1,
                        List.of(new SiteAnswer.LateAnswer(name, name, name, now)), true, name)),
                List.of(name), List.of(name), name, 0, List.of(name), List.of(name), List.of(name), List.of(name),
                null, null, name, name, null);
        String sites = page(out -> JtesitesGenerated.render(out, null, VISIT, new SitePages.Sites(site,
                new SiteAnswer.SiteSettingsAnswer(true, List.of(new SiteAnswer.DifferenceAnswer(name, name, true)),
                        List.of(name), null),
                new SiteHistoryAnswer(List.of(),
                        List.of(new SiteAnswer.ProofAnswer(now, name, true, name, List.of(), null)),
                        List.of(new SiteAnswer.DrillAnswer(now, false, now, 1, 1, List
                                .of(new SiteAnswer.DrilledAnswer(name, true, 1, 1, List.of(name))), List.of(name),
                                null))),
                TimeChart.replicationLagChart(new StatisticsAnswer("hour", 10, List.of(), null, true, null, 300)),
                now)));
        String promotion = page(out -> JtepromotionGenerated.render(out, null, VISIT, new SitePages.Promotion(site,
                now)));

        String salvage = page(out -> JtesalvageGenerated.render(out, null, VISIT, new SalvageAnswer[]{
                new SalvageAnswer(name, name, WorkState.FAILED, name, now, Map.of(), List.of(name), List.of(name),
                        name)}));

        for (String page : List.of(listing, object, gone, webhooks, expired, problem, check, sites, promotion,
                salvage)) {
            assertThat(page).doesNotContain("<script>alert", "<img src=x", "<svg/onload", "href=\"javascript:");
        }
        for (String page : List.of(listing, object, gone)) {
            assertThat(page).containsPattern("Command line: <code>(aws s3 ls|spillway object explain) ('|&#39;)");
        }
        assertThat(listing).contains("object?key=" + AdminClient.encode(name));
    }

    static String page(Template template) {
        return Visit.renderHtml(template).body();
    }
}
