package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.NamespaceAnswer;

/** The calls for namespaces. */
public final class NamespaceCalls {
    private NamespaceCalls() {}

    public static Call<NamespaceAnswer[]> list() {
        return Call.get(NamespaceAnswer[].class, "/v1/namespaces");
    }

    public static Call<NamespaceAnswer> create(Map<String, ?> fields) {
        return Call.post(NamespaceAnswer.class, "/v1/namespaces").with(fields);
    }

    public static Call<Void> remove(String name) {
        return Call.delete(Void.class, "/v1/namespaces/%s", name);
    }
}
