package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.AlertChannelAnswer;
import io.spillway.admin.Call;
/** The calls for alert channels. */
public final class AlertCalls {
    private AlertCalls() {}

    public static Call<AlertChannelAnswer[]> list() {
        return Call.get(AlertChannelAnswer[].class, "/v1/alert-channels");
    }

    public static Call<Void> add(Map<String, ?> fields) {
        return Call.post(Void.class, "/v1/alert-channels").with(fields);
    }

    public static Call<Void> test(String name) {
        return Call.post(Void.class, "/v1/alert-channels/%s/tests", name);
    }

    public static Call<Void> remove(String name) {
        return Call.delete(Void.class, "/v1/alert-channels/%s", name);
    }
}
