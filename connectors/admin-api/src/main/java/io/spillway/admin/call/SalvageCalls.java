package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.SalvageAnswer;

/** The calls for buckets whose metadata is lost. */
public final class SalvageCalls {
    private SalvageCalls() {}

    /** @param into empty for the default name */
    public static Call<SalvageAnswer> start(String bucket, String into, boolean force) {
        return Call.post(SalvageAnswer.class, "/v1/salvages/%s", bucket).with(Map.of("into", into, "force", force));
    }

    public static Call<SalvageAnswer> discard(String bucket, boolean force) {
        return Call.post(SalvageAnswer.class, "/v1/salvages/%s/discard", bucket).with(Map.of("force", force));
    }

    public static Call<SalvageAnswer> show(String bucket) {
        return Call.get(SalvageAnswer.class, "/v1/salvages/%s", bucket);
    }

    public static Call<SalvageAnswer[]> list() {
        return Call.get(SalvageAnswer[].class, "/v1/salvages");
    }
}
