package io.spillway.identity.action;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.identity.leak.LeakedKeys;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.identity.sso.SsoSettings;
import io.spillway.identity.store.EntityStore;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeySource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Users, roles and sessions on a real directory, with a clock that the test moves. */
class IamServiceTest implements IamService.Observer {
    private static final IamApi.Signer OWNER = new IamApi.Signer("OWNER", Optional.empty());
    private static final IamApi.Signer LEAKED = new IamApi.Signer("LEAKED", Optional.empty());
    private static final String ADMIN = "arn:aws:iam::aws:policy/AdministratorAccess";
    private static final String TRUST = """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:aws:iam::default:root"}}]}""";
    private static final String MAY_ASSUME = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Resource": "*"}]}""";

    private final List<String> audited = new ArrayList<>();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private boolean auditWorks = true;
    private DirectoryEngine directory;
    private IamService iam;
    private SealedIdentities documents;
    private LeakedKeys leaks;
    private IamApi.Signer user;

    @BeforeEach
    void createAUserAndARole(@TempDir Path folder) throws Exception {
        var random = new SecureRandom();
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder.resolve("directory")),
                Clock.systemUTC(), random);
        MasterKey master = MasterKey.load(folder.resolve("master.key"), true, MasterKeySource.LOCAL, random);
        var keys = SealedAccessKeys.open(directory, directory::accessKeys, master, () -> now, "none");
        keys.add(new AccessKey(OWNER.accessKeyId(), new Secret("hush"), new AccountName("default")), Optional.empty());
        keys.add(new AccessKey(LEAKED.accessKeyId(), new Secret("known"), AccountName.DEFAULT), Optional.empty());
        documents = new SealedIdentities(directory, master);
        var store = new EntityStore(documents);
        leaks = new LeakedKeys(store, keys, directory, random, () -> now);
        var noProviders = new SsoSettings(Optional.empty(), Optional.empty(), Optional.empty(), new TreeMap<>(),
                Duration.ofHours(1));
        iam = new IamService(store, new NamedGrants(store, directory), new Authenticator(keys, store, () -> now),
                new SingleSignOn(noProviders, master, () -> now), this, random, () -> now);
        call(OWNER, "CreateUser", Map.of("UserName", "backup"));
        call(OWNER, "PutUserPolicy", Map.of("UserName", "backup", "PolicyName", "p", "PolicyDocument", MAY_ASSUME));
        createRole();
        user = signer(call(OWNER, "CreateAccessKey", Map.of("UserName", "backup")).get("AccessKey"));
    }

    @AfterEach
    void close() throws Exception {
        directory.close();
    }

    @Override
    public boolean canAudit() {
        return auditWorks;
    }

    @Override
    public void onChange(String who, String action, Map<String, String> subject, String client) {
        audited.add(action + " " + subject);
    }

    @Override
    public void onRequestEnd(String action, int status) {}

    private Map<String, ?> call(IamApi.Signer signer, String action, Map<String, String> parameters)
            throws IamException {
        return iam.perform(new IamApi.Request(action, parameters, Optional.of(signer), "127.0.0.1", true));
    }

    private void assertRefused(IamException.Code code, IamApi.Signer signer, String action,
            Map<String, String> parameters) {
        assertThatThrownBy(() -> call(signer, action, parameters)).isInstanceOfSatisfying(IamException.class,
                e -> assertThat(e.code()).isEqualTo(code));
    }

    private static IamApi.Signer signer(Object credentials) {
        Map<?, ?> fields = (Map<?, ?>) credentials;
        return new IamApi.Signer((String) fields.get("AccessKeyId"), Optional.ofNullable(fields.get("SessionToken"))
                .map(token -> token instanceof Secret secret ? secret : new Secret((String) token)));
    }

    private void createRole() throws IamException {
        call(OWNER, "CreateRole", Map.of("RoleName", "reader", "AssumeRolePolicyDocument", TRUST));
    }

    private IamApi.Signer assumeRole() throws IamException {
        return signer(call(user, "AssumeRole", Map.of("RoleArn", "arn:aws:iam::default:role/reader", "RoleSessionName",
                "nightly", "DurationSeconds", "900")).get("Credentials"));
    }

    @Test
    void conditionsSeeTheTagsOfRequestAndResource() throws Exception {
        call(OWNER, "PutUserPolicy", Map.of("UserName", "backup", "PolicyName", "p", "PolicyDocument",
                """
                        {"Version": "2012-10-17", "Statement": [
                        {"Effect": "Allow", "Action": "iam:TagRole", "Resource": "*", "Condition": {"StringEquals": {"aws:RequestTag/team": "a"}}},
                        {"Effect": "Allow", "Action": "iam:UntagRole", "Resource": "*",
                         "Condition": {"StringEquals": {"aws:ResourceTag/team": "a"}, "ForAllValues:StringEquals": {"aws:TagKeys": "team"}}}]}"""));
        Map<String, String> untag = Map.of("RoleName", "reader", "TagKeys.member.1", "team");
        assertRefused(IamException.Code.ACCESS_DENIED, user, "UntagRole", untag);
        assertRefused(IamException.Code.ACCESS_DENIED, user, "TagRole",
                Map.of("RoleName", "reader", "Tags.member.1.Key", "team", "Tags.member.1.Value", "b"));
        call(user, "TagRole", Map.of("RoleName", "reader", "Tags.member.1.Key", "team", "Tags.member.1.Value", "a"));
        assertRefused(IamException.Code.ACCESS_DENIED, user, "UntagRole",
                Map.of("RoleName", "reader", "TagKeys.member.1", "other"));
        call(user, "UntagRole", untag);
    }

    @Test
    void aSessionEndsAtItsLastSecond() throws Exception {
        IamApi.Signer session = assumeRole();
        now = now.plusSeconds(899);
        assertThat(call(session, "GetCallerIdentity", Map.of()).get("Arn"))
                .isEqualTo("arn:aws:sts::default:assumed-role/reader/nightly");
        now = now.plusSeconds(1);
        assertRefused(IamException.Code.EXPIRED_TOKEN, session, "GetCallerIdentity", Map.of());
    }

    @Test
    void aSessionEndsWithItsRoleOrItsKey() throws Exception {
        IamApi.Signer ofFormerRole = assumeRole();
        call(OWNER, "DeleteRole", Map.of("RoleName", "reader"));
        createRole();
        assertRefused(IamException.Code.INVALID_TOKEN, ofFormerRole, "GetCallerIdentity", Map.of());

        IamApi.Signer session = assumeRole();
        call(OWNER, "UpdateAccessKey",
                Map.of("UserName", "backup", "AccessKeyId", user.accessKeyId(), "Status", "Inactive"));
        assertRefused(IamException.Code.INVALID_TOKEN, session, "GetCallerIdentity", Map.of());
    }

    @Test
    void aTokenWithAnyCharacterChangedIsInvalid() throws Exception {
        IamApi.Signer session = assumeRole();
        String token = session.sessionToken().orElseThrow().reveal();
        for (int i = 0; i < token.length(); i++) {
            String changed = token.substring(0, i) + (token.charAt(i) == 'a' ? 'b' : 'a') + token.substring(i + 1);
            assertRefused(IamException.Code.INVALID_TOKEN,
                    new IamApi.Signer(session.accessKeyId(), Optional.of(new Secret(changed))),
                    "GetCallerIdentity", Map.of());
        }
    }

    @Test
    void aRefusedChangeLeavesNothing() throws Exception {
        assertRefused(IamException.Code.ACCESS_DENIED, user, "CreateUser", Map.of("UserName", "other"));
        assertRefused(IamException.Code.VALIDATION, OWNER, "CreateUser",
                Map.of("UserName", "other", "Unsupported", "x"));
        auditWorks = false;
        assertRefused(IamException.Code.UNAVAILABLE, OWNER, "CreateUser", Map.of("UserName", "other"));

        assertThat((List<?>) call(OWNER, "ListUsers", Map.of()).get("Users")).hasSize(1);
        assertThat(audited.getLast())
                .isEqualTo("iam:CreateAccessKey {AccessKeyId=" + user.accessKeyId() + ", UserName=backup}");
    }

    private IamApi.Signer administrator(IamApi.Signer creator, String name) throws IamException {
        call(creator, "CreateUser", Map.of("UserName", name));
        call(creator, "AttachUserPolicy", Map.of("UserName", name, "PolicyArn", ADMIN));
        return signer(call(creator, "CreateAccessKey", Map.of("UserName", name)).get("AccessKey"));
    }

    private List<String> revoke(IamApi.Signer key, Instant since) throws Exception {
        return leaks.revoke(NamespaceName.DEFAULT, key.accessKeyId(), since).stream()
                .map(found -> found.state() + " " + found.subject().replace("arn:aws:iam::default:", "") + " "
                        + found.what().split("[:(]", 2)[0].strip())
                .toList();
    }

    private void assertRevoked(IamApi.Signer... signers) {
        for (IamApi.Signer signer : signers) {
            assertRefused(IamException.Code.INVALID_TOKEN, signer, "GetCallerIdentity", Map.of());
        }
    }

    @Test
    void aRevocationFollowsDeletedKeysAndSessionsAndLeavesTheRestAsItWas() throws Exception {
        call(OWNER, "AttachRolePolicy", Map.of("RoleName", "reader", "PolicyArn", ADMIN));
        Map<String, String> before = documents.documents(AccountName.DEFAULT);
        IamApi.Signer child = administrator(LEAKED, "child");
        IamApi.Signer session = signer(call(child, "AssumeRole",
                Map.of("RoleArn", "arn:aws:iam::default:role/reader", "RoleSessionName", "mine")).get("Credentials"));
        IamApi.Signer grandchild = administrator(session, "grandchild");
        call(grandchild, "DeleteAccessKey", Map.of("UserName", "child", "AccessKeyId", child.accessKeyId()));
        IamApi.Signer planted = signer(
                call(grandchild, "CreateAccessKey", Map.of("UserName", "backup")).get("AccessKey"));
        call(grandchild, "CreateGroup", Map.of("GroupName", "g"));
        call(grandchild, "AddUserToGroup", Map.of("GroupName", "g", "UserName", "backup"));
        call(grandchild, "CreatePolicy", Map.of("PolicyName", "m", "PolicyDocument", MAY_ASSUME));
        call(grandchild, "AttachUserPolicy",
                Map.of("UserName", "backup", "PolicyArn", "arn:aws:iam::default:policy/m"));
        call(grandchild, "CreateRole", Map.of("RoleName", "door", "AssumeRolePolicyDocument", TRUST));

        assertThat(revoke(LEAKED, Instant.EPOCH)).allMatch(line -> line.startsWith("REVOKED"));
        assertRevoked(LEAKED, grandchild, planted);
        assertThat(documents.documents(AccountName.DEFAULT)).isEqualTo(before);
    }

    @Test
    void aRewrittenTrustPolicyLosesItsSessionsAndWhatTheyCreated() throws Exception {
        call(OWNER, "AttachRolePolicy", Map.of("RoleName", "reader", "PolicyArn", ADMIN));
        call(LEAKED, "UpdateAssumeRolePolicy",
                Map.of("RoleName", "reader", "PolicyDocument", TRUST.replace("root", "user/backup")));
        IamApi.Signer session = assumeRole();
        IamApi.Signer created = administrator(session, "created");

        assertThat(revoke(LEAKED, Instant.EPOCH)).contains("REVOKED role/reader trust policy",
                "REVOKED role/reader all sessions");
        assertRevoked(session, created);
        assertThatThrownBy(this::assumeRole).isInstanceOfSatisfying(IamException.class,
                e -> assertThat(e.code()).isEqualTo(IamException.Code.ACCESS_DENIED));
    }

    @Test
    void aRevocationWidensNoAccessAndNamesWhatItLeaves() throws Exception {
        String deny = MAY_ASSUME.replace("Allow", "Deny").replace("sts:AssumeRole", "iam:ListRoles");
        IamApi.Signer anna = administrator(OWNER, "anna");
        call(OWNER, "CreatePolicy", Map.of("PolicyName", "limit", "PolicyDocument", deny));
        call(LEAKED, "AttachUserPolicy", Map.of("UserName", "anna", "PolicyArn", "arn:aws:iam::default:policy/limit"));
        call(LEAKED, "PutUserPolicy", Map.of("UserName", "anna", "PolicyName", "edited", "PolicyDocument", MAY_ASSUME));
        call(OWNER, "PutUserPolicy",
                Map.of("UserName", "anna", "PolicyName", "edited", "PolicyDocument", MAY_ASSUME + " "));
        call(LEAKED, "CreatePolicy",
                Map.of("PolicyName", "used", "PolicyDocument", MAY_ASSUME.replace("sts:AssumeRole", "iam:*")));
        call(OWNER, "AttachUserPolicy", Map.of("UserName", "backup", "PolicyArn", "arn:aws:iam::default:policy/used"));
        call(LEAKED, "UpdateUser", Map.of("UserName", "backup", "NewUserName", "boss"));

        assertThat(revoke(LEAKED, Instant.EPOCH)).containsExactlyInAnyOrder("REVOKED policy/used default version",
                "REVIEW policy/used the key created it, but others use it",
                "REVIEW user/anna attachment of policy limit",
                "REVIEW user/anna inline policy edited", "REVIEW user/boss removals or settings");
        assertRefused(IamException.Code.ACCESS_DENIED, anna, "ListRoles", Map.of());
        assertRefused(IamException.Code.ACCESS_DENIED, user, "ListRoles", Map.of());
        assertThat(assumeRole().sessionToken()).isPresent();
    }

    @Test
    void whatAKeyCreatedBeforeItLeakedStays() throws Exception {
        IamApi.Signer leaked = administrator(OWNER, "terraform");
        IamApi.Signer early = administrator(leaked, "early");
        now = now.plusSeconds(1);
        IamApi.Signer ofEarly = administrator(early, "of-early");
        IamApi.Signer late = administrator(leaked, "late");

        assertThat(revoke(leaked, now)).allMatch(line -> line.startsWith("REVOKED user/late"));
        assertRevoked(leaked, late);
        assertThat((List<?>) call(ofEarly, "ListUsers", Map.of()).get("Users")).hasSize(4);
    }

    @Test
    void entitiesOfAnOldReleaseAndWhatTheyCreateAreOfUnknownOrigin() throws Exception {
        IamApi.Signer old = administrator(LEAKED, "old");
        AccountName account = AccountName.DEFAULT;
        Map<String, String> withoutAuthors = documents.documents(account).keySet().stream()
                .filter(id -> id.endsWith(Authorship.SUFFIX)).collect(Collectors.toMap(id -> id, _ -> ""));
        assertThat(documents.write(account, documents.revisions().get(account), withoutAuthors)).isTrue();
        administrator(old, "new");

        assertThat(revoke(LEAKED, Instant.EPOCH)).hasSize(4).allMatch(line -> line.startsWith("UNKNOWN"));
    }

    @Test
    void aLongChainOfKeysHidesNothing() throws Exception {
        List<IamApi.Signer> chain = new ArrayList<>(List.of(LEAKED));
        for (int i = 1; i <= 19; i++) {
            now = now.plusSeconds(1);
            chain.add(administrator(chain.getLast(), "u" + i));
        }
        assertThat(revoke(chain.get(9), Instant.EPOCH)).anyMatch(line -> line.startsWith("UNKNOWN user/u19"));
        assertThat(revoke(LEAKED, Instant.EPOCH)).contains("REVOKED user/u19 the whole user");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workThroughARepairedRoleIsOnlyReported(boolean revokedFirst) throws Exception {
        call(OWNER, "AttachRolePolicy", Map.of("RoleName", "reader", "PolicyArn", ADMIN));
        String denial = """
                , {"Effect": "Deny", "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:aws:iam::default:role/reader"}}]""";
        call(LEAKED, "UpdateAssumeRolePolicy",
                Map.of("RoleName", "reader", "PolicyDocument", TRUST.replace("]", denial)));
        IamApi.Signer early = assumeRole();
        IamApi.Signer planted = administrator(early, "planted");
        if (revokedFirst) {
            revoke(LEAKED, Instant.EPOCH);
        }
        call(OWNER, "UpdateAssumeRolePolicy", Map.of("RoleName", "reader", "PolicyDocument", TRUST));
        IamApi.Signer honest = administrator(assumeRole(), "honest");

        assertThat(revoke(LEAKED, Instant.EPOCH)).contains("REVIEW user/honest creation");
        assertRevoked(early, planted);

        IamApi.Signer late = assumeRole();
        assertThat(revoke(LEAKED, Instant.EPOCH)).allMatch(line -> line.startsWith("REVIEW"));
        for (IamApi.Signer signer : List.of(honest, late)) {
            assertThat((List<?>) call(signer, "ListUsers", Map.of()).get("Users")).hasSize(2);
        }
    }
}
