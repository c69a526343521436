package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.ResourcesAnswer;
import io.spillway.admin.ResourcesAnswer.ResourceChange;

/** The calls behind {@code spillway config}. */
public final class ResourceCalls {
    private ResourceCalls() {}

    public static Call<ResourcesAnswer> list() {
        return Call.get(ResourcesAnswer.class, "/v1/resources");
    }

    public static Call<ResourceChange> check(Map<String, ?> fields) {
        return Call.post(ResourceChange.class, "/v1/resources/checks").with(fields);
    }

    public static Call<ResourceChange> apply(Map<String, ?> fields) {
        return Call.post(ResourceChange.class, "/v1/resources").with(fields);
    }

    public static Call<ResourcesAnswer.ExportedFiles> files() {
        return Call.get(ResourcesAnswer.ExportedFiles.class, "/v1/resources/files");
    }
}
