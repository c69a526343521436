package io.spillway.identity.action;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.BeginWrite;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.WriteId;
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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Deletions and renames that meet an unavailable bucket or another request, on a real directory. */
class InterruptedGrantEditsTest implements IamService.Observer {
    private static final String ARN = "arn:aws:iam::default:";
    private static final Map<String, String> RENAME = Map.of("UserName", "alice", "NewUserName", "bob");
    private static final String TRUST = """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:aws:iam::default:root"}}]}""";
    private static final AccountName GUESTS = new AccountName("guests");
    private static final Fault NONE = (_, _) -> {};

    private final SecureRandom random = new SecureRandom();
    private final Clock clock = Clock.systemUTC();
    private Fault fault = NONE;
    private DirectoryEngine directory;
    private EntityStore store;
    private NamedGrants grants;
    private IamService iam;
    private LeakedKeys leaks;
    private ContainerRef first;
    private ContainerRef second;

    /** Runs before each call that the code under test makes to the directory. */
    private interface Fault {
        void before(String method, List<Object> arguments) throws Exception;
    }

    @BeforeEach
    void createTwoBuckets(@TempDir Path folder) throws Exception {
        directory = DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder.resolve("directory")), clock,
                random);
        MasterKey master = MasterKey.load(folder.resolve("master.key"), true, MasterKeySource.LOCAL, random);
        var keys = SealedAccessKeys.open(directory, directory::accessKeys, master, clock, "none");
        for (String id : List.of("OWNER", "LEAKED")) {
            keys.add(new AccessKey(id, new Secret("hush"), AccountName.DEFAULT), Optional.empty());
        }
        store = new EntityStore(new SealedIdentities(directory, master));
        Directory faulty = withFaults(Directory.class, directory);
        grants = new NamedGrants(store, faulty);
        leaks = new LeakedKeys(store, keys, faulty, random, clock);
        var noProviders = new SsoSettings(Optional.empty(), Optional.empty(), Optional.empty(), new TreeMap<>(),
                Duration.ofHours(1));
        iam = new IamService(store, grants, new Authenticator(keys, store, clock),
                new SingleSignOn(noProviders, master, clock), this, random, clock);
        first = createBucket("first");
        second = createBucket("second");
    }

    @AfterEach
    void close() throws Exception {
        directory.close();
    }

    @Test
    void aRepeatedRevocationRemovesTheGrantsOfWhatItDeletes() throws Exception {
        call("LEAKED", "CreateUser", Map.of("UserName", "alice"));
        call("LEAKED", "AttachUserPolicy",
                Map.of("UserName", "alice", "PolicyArn", "arn:aws:iam::aws:policy/AdministratorAccess"));
        var key = (Map<?, ?>) call("LEAKED", "CreateAccessKey", Map.of("UserName", "alice")).get("AccessKey");
        call("LEAKED", "CreateRole", Map.of("RoleName", "planted", "AssumeRolePolicyDocument", TRUST));
        allow(first, "role/planted");
        allow(second, "user/alice");

        fault = unavailable(second);
        assertThatThrownBy(() -> leaks.revoke(NamespaceName.DEFAULT, "LEAKED", Instant.EPOCH))
                .hasMessageContaining("try again");
        assertThatThrownBy(() -> call((String) key.get("AccessKeyId"), "ListUsers", Map.of()))
                .isInstanceOf(IamException.class);
        assertThatThrownBy(() -> call("OWNER", "AssumeRole",
                Map.of("RoleArn", ARN + "role/planted", "RoleSessionName", "test"))).isInstanceOf(IamException.class);

        fault = NONE;
        leaks.revoke(NamespaceName.DEFAULT, "LEAKED", Instant.EPOCH);
        assertThat(policy(first) + policy(second)).isEmpty();
        assertThat(store.account(AccountName.DEFAULT).entities()).isEmpty();
    }

    @Test
    void aRenameThatMeetsAnUnavailableBucketLeavesTheGrantsWithTheUser() throws Exception {
        createAlice();
        fault = unavailable(second);
        assertThatThrownBy(() -> call("OWNER", "UpdateUser", RENAME)).hasMessageContaining("try again");
        assertBothAllow("user/alice");
    }

    @Test
    void aRenameThatLosesItsNameLeavesTheGrantsWithTheUser() throws Exception {
        createAlice();
        fault = (method, _) -> {
            if (method.equals("swapDocuments")) {
                fault = NONE;
                iam.administer(AccountName.DEFAULT, "CreateUser", Map.of("UserName", "bob"));
            }
        };
        assertThatThrownBy(() -> call("OWNER", "UpdateUser", RENAME)).hasMessageContaining("already exists");
        assertBothAllow("user/alice");
    }

    @Test
    void aRenameThatCannotBeUndoneGrantsNoNameUntilTheUserIsUpdated() throws Exception {
        createAlice();
        fault = (method, arguments) -> {
            if (method.equals("swapDocuments") && arguments.contains(first)) {
                fault = unavailable(first, second);
            }
        };
        assertThatThrownBy(() -> call("OWNER", "UpdateUser", RENAME)).hasMessageContaining("try again");
        assertThat(policy(first)).doesNotContain("user/alice", "user/bob");

        fault = NONE;
        call("OWNER", "UpdateUser", Map.of("UserName", "alice"));
        assertBothAllow("user/alice");
        call("OWNER", "UpdateUser", RENAME);
        assertBothAllow("user/bob");
    }

    @Test
    void deletingAnAccountRestoresNoGrantThatWasRevokedMeanwhile() throws Exception {
        VersionId version = putObject(first, "a", "default guests=READ AllUsers=READ");
        fault = (method, _) -> {
            if (method.equals("propose")) {
                fault = NONE;
                directory.propose(new ObjectCommand.SetObjectAcl(first, new ObjectKey("a"), version,
                        Optional.of("default guests=READ friends=READ"), Optional.empty()));
            }
        };
        assertThat(grants.removeFromObjectAcls(GUESTS, "/", () -> false)).isEmpty();
        assertThat(objectAcls(first)).containsExactly("default friends=READ");
    }

    @Test
    void aPausedSweepOfObjectAclsResumesBehindItsFinishedWork() throws Exception {
        putObject(first, "a/1", "default guests=READ friends=READ");
        putObject(second, "a", "default guests=READ friends=READ");
        assertThat(grants.removeFromObjectAcls(GUESTS, "/", () -> true)).contains("first/a/1");
        assertThat(grants.removeFromObjectAcls(GUESTS, "first/a/1", () -> true)).contains("second/a");
        fault = unavailable(first);
        assertThat(grants.removeFromObjectAcls(GUESTS, "second/a", () -> true)).isEmpty();
        assertThat(objectAcls(first)).isEqualTo(objectAcls(second)).containsExactly("default friends=READ");
    }

    private <T> T withFaults(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            fault.before(method.getName(), arguments == null ? List.of() : List.of(arguments));
            try {
                Object result = method.invoke(real, arguments);
                return result instanceof ContainerDocuments documents
                        ? withFaults(ContainerDocuments.class, documents)
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    private static Fault unavailable(ContainerRef... buckets) {
        return (_, arguments) -> {
            if (List.of(buckets).stream().anyMatch(arguments::contains)) {
                throw new ObjectStoreException.Unavailable("its group has no leader", Duration.ZERO);
            }
        };
    }

    private ContainerRef createBucket(String name) {
        return ((Outcome.Created) directory.createContainer(AccountName.DEFAULT, new ContainerName(name),
                Optional.empty())).container().ref();
    }

    private void createAlice() throws Exception {
        call("OWNER", "CreateUser", Map.of("UserName", "alice"));
        allow(first, "user/alice");
        allow(second, "user/alice");
    }

    private void allow(ContainerRef bucket, String principal) throws Exception {
        directory.documents().setDocument(bucket, BucketAccess.POLICY, Optional.of("""
                {"Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*", "Principal": {"AWS": "%s"}}]}"""
                .formatted(ARN + principal)));
    }

    private String policy(ContainerRef bucket) throws Exception {
        return directory.documents().documents(bucket).getOrDefault(BucketAccess.POLICY, "");
    }

    private void assertBothAllow(String principal) throws Exception {
        assertThat(List.of(policy(first), policy(second)))
                .allSatisfy(policy -> assertThat(policy).containsOnlyOnce(ARN).contains(ARN + principal));
    }

    private VersionId putObject(ContainerRef bucket, String key, String acl) throws Exception {
        directory.documents().setDocument(bucket, BucketAccess.OWNERSHIP, Optional.of("ObjectWriter"));
        VersionId version = VersionId.next(clock.millis(), random);
        directory.propose(new BeginWrite(bucket, WriteId.of(version), new ObjectKey(key)));
        var head = new ObjectHead(new ObjectKey(key), 0, "d41d8cd98f00b204e9800998ecf8427e",
                ObjectAttributes.NONE.withSystem(Acl.NAME, Optional.of(acl)), List.of(),
                new StoragePolicyName("single"), List.of());
        assertThat(directory.propose(new ObjectCommand.CommitObject(bucket, WriteId.of(version), version, head,
                List.of(), WriteCondition.ALWAYS, new Graces(Duration.ZERO)))).isInstanceOf(Outcome.Written.class);
        return version;
    }

    private List<String> objectAcls(ContainerRef bucket) throws Exception {
        return directory.versions(bucket, new VersionListRequest("", "", "", Optional.empty(), 100)).entries().stream()
                .map(entry -> ((VersionListing.Version) entry).stat().attributes().system(Acl.NAME).orElse(""))
                .toList();
    }

    private Map<String, ?> call(String key, String action, Map<String, String> parameters) throws IamException {
        return iam.perform(new IamApi.Request(action, parameters, Optional.of(new IamApi.Signer(key, Optional.empty())),
                "127.0.0.1", true));
    }

    @Override
    public boolean canAudit() {
        return true;
    }

    @Override
    public void onChange(String who, String action, Map<String, String> subject, String client) {}

    @Override
    public void onRequestEnd(String action, int status) {}
}
