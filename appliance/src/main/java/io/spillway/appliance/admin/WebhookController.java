package io.spillway.appliance.admin;

import java.net.URI;
import java.util.List;
import java.util.Optional;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.WebhookAnswer;
import io.spillway.admin.WebhookAnswer.FailureAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.notifications.WebhookException;
import io.spillway.notifications.Webhooks;
import io.spillway.notifications.Webhooks.WebhookStatus;
import org.jspecify.annotations.Nullable;

/** Manages the webhooks that receive bucket events. */
@Controller("/v1/webhooks")
@ExecuteOn(TaskExecutors.BLOCKING)
public class WebhookController {
    private static final String WILDCARD = "*";

    private final Webhooks webhooks;

    WebhookController(Webhooks webhooks) {
        this.webhooks = webhooks;
    }

    /** Every webhook, by name, without its token and the path of its address. */
    @Get
    @Needs(Role.VIEWER)
    List<WebhookAnswer> list() {
        return webhooks.listInCluster().stream()
                .filter(standing -> RequestNamespace.contains(standing.webhook().name()))
                .map(WebhookController::toAnswer)
                .toList();
    }

    /** Adds or updates a webhook. Bucket owners subscribe it to events through the S3 API. */
    @Post
    @Needs(Role.OPERATOR)
    WebhookAnswer add(@Body NewWebhook webhook) {
        String name = RequestNamespace.qualify(webhook.name());
        Optional<AccountName> account = WILDCARD.equals(webhook.account())
                ? Optional.empty()
                : Optional.of(RequestNamespace
                        .qualifyAccount(Optional.ofNullable(webhook.account()).orElse(AccountName.DEFAULT.value())));
        return toAnswer(Parameter.read(url -> webhooks.put(new Webhook(name, account, URI.create(url),
                Boolean.TRUE.equals(webhook.inside()), Optional.ofNullable(webhook.token()).map(Secret::new))),
                webhook.url()));
    }

    /** Removes a webhook that no bucket names any more. */
    @Delete("/{name}")
    @Needs(Role.OPERATOR)
    void remove(@PathVariable String name) throws WebhookException, ObjectStoreException {
        webhooks.remove(RequestNamespace.qualify(name));
    }

    /** Sends a test event, and answers once the webhook has taken it. */
    @Post("/{name}/tests")
    @Needs(Role.OPERATOR)
    void test(@PathVariable String name) throws WebhookException {
        webhooks.test(RequestNamespace.qualify(name));
    }

    /** The last events that the webhook has missed for good, newest first. */
    @Get("/{name}/failures")
    @Needs(Role.VIEWER)
    List<FailureAnswer> failures(@PathVariable String name) throws WebhookException {
        return webhooks.missed(RequestNamespace.qualify(name)).stream()
                .map(event -> new FailureAnswer(event.time(), event.bucket(), event.what(), event.reason())).toList();
    }

    private static WebhookAnswer toAnswer(WebhookStatus standing) {
        Webhook webhook = standing.webhook();
        return new WebhookAnswer(webhook.name(), webhook.account().map(AccountName::value).orElse(WILDCARD),
                webhook.redactedUrl(), "arn:spillway:sqs:::" + NamespaceName.local(webhook.name()),
                webhook.inside(), webhook.token().isPresent(), standing.delivered(), standing.waitingSeconds(),
                standing.problem().orElse(null));
    }

    /**
     * The webhook to add.
     *
     * @param account whose buckets may name it: {@code default} if not said, {@code *} for all
     * @param token sent with each event as {@code Authorization: Bearer}
     * @param inside whether the address may be inside the network
     */
    @Serdeable
    record NewWebhook(@Nullable String name, @Nullable String account, @Nullable String url, @Nullable String token,
            @Nullable Boolean inside) {
        @Override
        public String toString() {
            return "webhook " + name;
        }
    }
}
