package io.spillway.admin.call;

import java.time.Instant;
import java.util.Map;

import io.spillway.admin.AdminKeyAnswer;
import io.spillway.admin.AdminKeyAnswer.NewAdminKeyAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.IdentityAnswer;
import io.spillway.admin.KeyAnswer;
import io.spillway.admin.KeyAnswer.NewKeyAnswer;
import io.spillway.admin.KeyTraceAnswer;
import io.spillway.admin.RecoveryAnswer;
import io.spillway.admin.RecoveryAnswer.MasterKeyAnswer;
import io.spillway.cluster.api.name.FileSystemId;

/** The calls for access keys, admin keys and encryption keys. */
public final class AccessCalls {
    private AccessCalls() {}

    public static Call<AdminKeyAnswer[]> adminKeys() {
        return Call.get(AdminKeyAnswer[].class, "/v1/admin-keys");
    }

    public static Call<AdminKeyAnswer> self() {
        return Call.get(AdminKeyAnswer.class, "/v1/admin-keys/self");
    }

    public static Call<NewAdminKeyAnswer> createAdminKey(String name, String role) {
        return Call.post(NewAdminKeyAnswer.class, "/v1/admin-keys").with(Map.of("name", name, "role", role));
    }

    public static Call<NewAdminKeyAnswer> createAdminKey(Map<String, ?> fields) {
        return Call.post(NewAdminKeyAnswer.class, "/v1/admin-keys").with(fields);
    }

    public static Call<Void> deleteAdminKey(String name) {
        return Call.delete(Void.class, "/v1/admin-keys/%s", name);
    }

    public static Call<IdentityAnswer[]> identities() {
        return Call.get(IdentityAnswer[].class, "/v1/identities");
    }

    public static Call<IdentityAnswer> revokeIdentity(String arn) {
        return Call.post(IdentityAnswer.class, "/v1/identities/revocations").with(Map.of("arn", arn));
    }

    public static Call<KeyAnswer[]> keys() {
        return Call.get(KeyAnswer[].class, "/v1/keys");
    }

    public static Call<NewKeyAnswer> createKey(Map<String, ?> fields) {
        return Call.post(NewKeyAnswer.class, "/v1/keys").with(fields);
    }

    public static Call<NewKeyAnswer> rotateKey(String id, String overlap) {
        return Call.post(NewKeyAnswer.class, "/v1/keys/%s/rotate", id).with(Map.of("overlap", overlap));
    }

    public static Call<KeyAnswer> markScanner(String id) {
        return Call.post(KeyAnswer.class, "/v1/keys/%s/scanner", id);
    }

    public static Call<KeyAnswer> unmarkScanner(String id) {
        return Call.delete(KeyAnswer.class, "/v1/keys/%s/scanner", id);
    }

    public static Call<KeyAnswer> disableKey(String id) {
        return Call.post(KeyAnswer.class, "/v1/keys/%s/disable", id);
    }

    public static Call<KeyAnswer> enableKey(String id) {
        return Call.post(KeyAnswer.class, "/v1/keys/%s/enable", id);
    }

    public static Call<KeyAnswer> deleteKey(String id) {
        return Call.delete(KeyAnswer.class, "/v1/keys/%s", id);
    }

    public static Call<RecoveryAnswer> checkRecoveryKey(String publicHalf) {
        return Call.post(RecoveryAnswer.class, "/v1/recovery/checks").with(Map.of("publicHalf", publicHalf));
    }

    public static Call<RecoveryAnswer> checkWholeRecoveryKey(String recoveryKey) {
        return Call.post(RecoveryAnswer.class, "/v1/recovery/checks").with(Map.of("recoveryKey", recoveryKey));
    }

    public static Call<RecoveryAnswer.Status> recoveryKeyStatus() {
        return Call.get(RecoveryAnswer.Status.class, "/v1/recovery");
    }

    public static Call<RecoveryAnswer> supplyRecoveryKey(String recoveryKey) {
        return Call.post(RecoveryAnswer.class, "/v1/recovery/supplies").with(Map.of("recoveryKey", recoveryKey));
    }

    public static Call<Void> recordSavedRecoveryKey(String recoveryKey, FileSystemId file) {
        return Call.post(Void.class, "/v1/recovery/saves").with(Map.of("recoveryKey", recoveryKey, "machine",
                file.machine(), "device", file.device(), "inMemory", file.inMemory()));
    }

    public static Call<RecoveryAnswer> rotateRecoveryKey() {
        return Call.post(RecoveryAnswer.class, "/v1/recovery/renewals");
    }

    public static Call<MasterKeyAnswer> rotateMasterKey() {
        return Call.post(MasterKeyAnswer.class, "/v1/master-key/renewals");
    }

    public static Call<KeyTraceAnswer> traceKey(String id, Instant since) {
        return Call.get(KeyTraceAnswer.class, "/v1/keys/%s/trace", id).with(Map.of("since", since.toString()));
    }

    public static Call<KeyTraceAnswer> revokeKey(String id, Instant since) {
        return Call.post(KeyTraceAnswer.class, "/v1/keys/%s/revoke", id).with(Map.of("since", since.toString()));
    }
}
