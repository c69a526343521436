package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.IdentityAnswer.IamPolicy;
import io.spillway.admin.IdentityAnswer.UserKey;
import io.spillway.admin.SsoAnswer;
/** The calls for IAM users, their policies, and single sign-on. */
public final class IamCalls {
    private IamCalls() {}

    public static Call<IamPolicy[]> policies(String account) {
        return Call.get(IamPolicy[].class, "/v1/iam/%s/policies", account);
    }

    public static Call<Void> createUser(String account, String name) {
        return Call.post(Void.class, "/v1/iam/%s/users", account).with(Map.of("name", name));
    }

    public static Call<Void> deleteUser(String account, String user) {
        return Call.delete(Void.class, "/v1/iam/%s/users/%s", account, user);
    }

    public static Call<UserKey> createKey(String account, String user) {
        return Call.post(UserKey.class, "/v1/iam/%s/users/%s/keys", account, user);
    }

    public static Call<Void> deleteKey(String account, String user, String id) {
        return Call.delete(Void.class, "/v1/iam/%s/users/%s/keys/%s", account, user, id);
    }

    public static Call<Void> attach(String account, String user, String arn) {
        return Call.post(Void.class, "/v1/iam/%s/users/%s/attachments", account, user).with(Map.of("arn", arn));
    }

    public static Call<Void> detach(String account, String user, String arn) {
        return Call.post(Void.class, "/v1/iam/%s/users/%s/detachments", account, user).with(Map.of("arn", arn));
    }

    public static Call<Void> savePolicy(String account, String name, String document) {
        return Call.post(Void.class, "/v1/iam/%s/policies", account).with(Map.of("name", name, "document", document));
    }

    public static Call<Void> deletePolicy(String account, String name) {
        return Call.delete(Void.class, "/v1/iam/%s/policies/%s", account, name);
    }

    public static Call<SsoAnswer> singleSignOn() {
        return Call.get(SsoAnswer.class, "/v1/sso");
    }

    public static Call<Void> testProvider(String type) {
        return Call.post(Void.class, "/v1/sso/%s/tests", type);
    }
}
