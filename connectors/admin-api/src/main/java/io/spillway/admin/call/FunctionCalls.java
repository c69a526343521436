package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.FunctionAnswer;
import io.spillway.admin.FunctionAnswer.FunctionDryRun;
import io.spillway.admin.FunctionAnswer.FunctionQuotaAnswer;
import io.spillway.admin.FunctionAnswer.FunctionRun;
import io.spillway.admin.FunctionAnswer.FunctionVersionAnswer;
import io.spillway.admin.FunctionAnswer.ModulePart;

/** The calls for functions. Each takes the optional field {@code account}. */
public final class FunctionCalls {
    /** In Base64, a part of a module fits the API's limit of 1 MB for a request. */
    public static final int PART_BYTES = 512 << 10;

    private FunctionCalls() {}

    public static Call<FunctionAnswer[]> list(Map<String, ?> fields) {
        return Call.get(FunctionAnswer[].class, "/v1/functions").with(fields);
    }

    public static Call<ModulePart> upload(Map<String, ?> fields) {
        return Call.post(ModulePart.class, "/v1/function-parts").with(fields);
    }

    public static Call<FunctionVersionAnswer> deploy(Map<String, ?> fields) {
        return Call.post(FunctionVersionAnswer.class, "/v1/functions").with(fields);
    }

    public static Call<FunctionAnswer> show(String name, Map<String, ?> fields) {
        return Call.get(FunctionAnswer.class, "/v1/functions/%s", name).with(fields);
    }

    public static Call<FunctionVersionAnswer[]> versions(String name, Map<String, ?> fields) {
        return Call.get(FunctionVersionAnswer[].class, "/v1/functions/%s/versions", name).with(fields);
    }

    public static Call<FunctionVersionAnswer> rollBack(String name, Map<String, ?> fields) {
        return Call.post(FunctionVersionAnswer.class, "/v1/functions/%s/rollbacks", name).with(fields);
    }

    public static Call<FunctionDryRun> test(String name, Map<String, ?> fields) {
        return Call.post(FunctionDryRun.class, "/v1/functions/%s/tests", name).with(fields);
    }

    public static Call<FunctionRun[]> runs(String name, Map<String, ?> fields) {
        return Call.get(FunctionRun[].class, "/v1/functions/%s/runs", name).with(fields);
    }

    public static Call<Void> remove(String name, Map<String, ?> fields) {
        return Call.delete(Void.class, "/v1/functions/%s", name).with(fields);
    }

    public static Call<FunctionQuotaAnswer> quota(Map<String, ?> fields) {
        return Call.get(FunctionQuotaAnswer.class, "/v1/function-quota").with(fields);
    }

    public static Call<FunctionQuotaAnswer> setQuota(Map<String, ?> fields) {
        return Call.post(FunctionQuotaAnswer.class, "/v1/function-quota").with(fields);
    }
}
