package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.AccountAnswer;
import io.spillway.admin.AccountAnswer.RemovedAccountAnswer;
import io.spillway.admin.BucketAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.RecoveryAnswer.ShredAnswer;
import io.spillway.admin.UsageAnswer;

/** The calls for accounts, quotas and usage. */
public final class AccountCalls {
    /** The {@code after} of the first request of {@link #remove}. It precedes every bucket and key. */
    public static final String START = "/";

    private AccountCalls() {}

    public static Call<AccountAnswer[]> list() {
        return Call.get(AccountAnswer[].class, "/v1/accounts");
    }

    public static Call<AccountAnswer> setQuota(String account, Map<String, ?> fields) {
        return Call.post(AccountAnswer.class, "/v1/accounts/%s/quota", account).with(fields);
    }

    public static Call<RemovedAccountAnswer> remove(String account, String after) {
        return Call.delete(RemovedAccountAnswer.class, "/v1/accounts/%s", account).with(Map.of("after", after));
    }

    public static Call<ShredAnswer> shred(String account) {
        return Call.post(ShredAnswer.class, "/v1/accounts/%s/shreds", account);
    }

    public static Call<UsageAnswer[]> usage() {
        return Call.get(UsageAnswer[].class, "/v1/usage");
    }

    public static Call<UsageAnswer[]> recount() {
        return Call.post(UsageAnswer[].class, "/v1/usage/recounts");
    }

    public static Call<BucketAnswer> bucketQuota(String bucket) {
        return Call.get(BucketAnswer.class, "/v1/buckets/%s/quota", bucket);
    }

    public static Call<BucketAnswer> setBucketQuota(String bucket, Map<String, ?> fields) {
        return Call.post(BucketAnswer.class, "/v1/buckets/%s/quota", bucket).with(fields);
    }
}
