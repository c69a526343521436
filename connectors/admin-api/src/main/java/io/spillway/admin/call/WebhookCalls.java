package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.WebhookAnswer;
import io.spillway.admin.WebhookAnswer.FailureAnswer;

/** The calls for webhooks. */
public final class WebhookCalls {
    private WebhookCalls() {}

    public static Call<WebhookAnswer[]> list() {
        return Call.get(WebhookAnswer[].class, "/v1/webhooks");
    }

    public static Call<WebhookAnswer> add(Map<String, ?> fields) {
        return Call.post(WebhookAnswer.class, "/v1/webhooks").with(fields);
    }

    public static Call<Void> remove(String name) {
        return Call.delete(Void.class, "/v1/webhooks/%s", name);
    }

    public static Call<Void> test(String name) {
        return Call.post(Void.class, "/v1/webhooks/%s/tests", name);
    }

    public static Call<FailureAnswer[]> failures(String name) {
        return Call.get(FailureAnswer[].class, "/v1/webhooks/%s/failures", name);
    }
}
