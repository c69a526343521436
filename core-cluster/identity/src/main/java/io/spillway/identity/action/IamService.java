package io.spillway.identity.action;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.Caller;
import io.spillway.identity.credential.RandomText;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.identity.sso.ExternalUser;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.EntityStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches requests to the actions of IAM and STS, and reports each to the audit log and the metrics. */
public final class IamService implements IamApi {
    private static final Logger LOG = LoggerFactory.getLogger(IamService.class);
    /** Each retry means that another node has changed the same account. */
    private static final int MAX_ATTEMPTS = 20;
    /** The parameters that the audit log may show. */
    private static final Set<String> AUDITED_PARAMETERS = Set.of("UserName", "NewUserName", "GroupName", "NewGroupName",
            "RoleName",
            "PolicyName", "PolicyArn", "VersionId", "AccessKeyId", "Status");

    private final EntityStore store;
    private final NamedGrants grants;
    private final Authenticator authenticator;
    private final SingleSignOn providers;
    private final Observer observer;
    private final RandomText random;
    private final InstantSource clock;
    /** Serializes the changes on this node, so that they do not conflict. */
    private final ReentrantLock changeLock = new ReentrantLock(true);
    private volatile @Nullable IamActions actions;

    /** Receives audit and metrics events. No argument holds a secret. */
    public interface Observer {
        /** Whether the audit log can take a line; if not, changes are refused. */
        boolean canAudit();

        void onChange(String who, String action, Map<String, String> subject, String client);

        /** @param action the name of a supported action, or {@code unknown} */
        void onRequestEnd(String action, int status);
    }

    public IamService(EntityStore store, NamedGrants grants, Authenticator authenticator, SingleSignOn providers,
            Observer observer,
            SecureRandom random, InstantSource clock) {
        this.store = store;
        this.grants = grants;
        this.authenticator = authenticator;
        this.providers = providers;
        this.observer = observer;
        this.random = new RandomText(random);
        this.clock = clock;
    }

    @Override
    public Map<String, ?> perform(IamApi.Request request) throws IamException {
        try {
            Map<String, ?> result = dispatch(request);
            observer.onRequestEnd(request.action(), 200);
            return result;
        } catch (IamException e) {
            observer.onRequestEnd(e.code() == Code.INVALID_ACTION ? "unknown" : request.action(), e.code().status());
            throw e;
        }
    }

    @Override
    public boolean hasPrincipal(AccountName account, String arn) throws IamException {
        store.awaitCurrent();
        return store.account(account).hasPrincipal(arn);
    }

    private Map<String, ?> dispatch(IamApi.Request request) throws IamException {
        var sts = new StsCall(request, store, authenticator, random, clock.instant());
        return switch (request.action()) {
            case "GetCallerIdentity" -> sts.callerIdentity(caller(request));
            case "GetSessionToken" -> sts.sessionToken(caller(request));
            case "AssumeRole" -> {
                Caller caller = caller(request);
                yield logAssumedRole(request, describeCaller(caller), sts.assumeRole(caller));
            }
            case "AssumeRoleWithWebIdentity" -> {
                ExternalUser user = providers.oidc()
                        .verify(sts.parameters.required("WebIdentityToken", ".{4,20000}").strip());
                yield logAssumedRole(request, user.name(), sts.assumeRole(user));
            }
            case "AssumeRoleWithLDAPIdentity" -> {
                ExternalUser user = providers.ldap().authenticateFrom(request.client(),
                        sts.parameters.required("LDAPUsername", ".+"),
                        sts.parameters.required("LDAPPassword", ".+"));
                yield logAssumedRole(request, user.name(), sts.assumeRole(user));
            }
            case String name -> name.startsWith("Get") || name.startsWith("List")
                    ? attempt(request, action(name))
                    : change(request, action(name));
        };
    }

    /** Names the key behind a session too, so that a search for a leaked key finds what its sessions did. */
    private static String describeCaller(Caller caller) {
        return caller.arn() + " (" + caller.key().id()
                + (caller.session().isPresent() ? ", from " + caller.sources() : "") + ")";
    }

    /** Logs a role assumption. It stays out of the audit log, where busy clients would displace the changes. */
    private static Map<String, ?> logAssumedRole(IamApi.Request request, String who, Map<String, ?> result) {
        LOG.info("{} assumed the role {} as {} from {}", who, request.parameters().get("RoleArn"),
                request.parameters().get("RoleSessionName"), request.client());
        return result;
    }

    /** The table is built on first use, to keep its lambdas out of the node's start. */
    private ActionCall.Action action(String name) throws IamException {
        IamActions table = actions;
        if (table == null) {
            table = new IamActions(providers);
            actions = table;
        }
        return table.find(name).orElseThrow(() -> new IamException(Code.INVALID_ACTION,
                "The action \"" + name + "\" is not supported; docs/reference/identities.md lists those that are."));
    }

    private Map<String, ?> change(IamApi.Request request, ActionCall.Action action) throws IamException {
        Caller caller = caller(request);
        changeLock.lock();
        try {
            if (!observer.canAudit()) {
                throw new IamException(Code.UNAVAILABLE, "The audit log cannot be written fast enough; try again.");
            }
            Map<String, ?> result = attempt(request, action);
            Map<String, String> subject = new TreeMap<>(request.parameters());
            subject.keySet().retainAll(AUDITED_PARAMETERS);
            if (result.get("AccessKey") instanceof Map<?, ?> created) {
                subject.put("AccessKeyId", String.valueOf(created.get("AccessKeyId")));
            }
            observer.onChange(describeCaller(caller), "iam:" + request.action(), subject,
                    request.client());
            return result;
        } finally {
            changeLock.unlock();
        }
    }

    /**
     * Performs an action for an operator, as a read-write key of the account would. The admin API authorises and audits
     * it.
     */
    Map<String, ?> administer(AccountName account, String action, Map<String, String> parameters) throws IamException {
        var key = new AccessKey("operator", new Secret(random.secret()), account,
                new KeyRights(KeyRights.Access.READ_WRITE, Optional.empty(), ""));
        var request = new IamApi.Request(action, parameters, Optional.empty(), "admin API", true);
        return attempt(action(action), () -> {
            store.awaitCurrent();
            return new ActionCall(request, Authenticator.account(key, Optional.empty()), store.account(account), random,
                    clock.instant());
        });
    }

    private Map<String, ?> attempt(IamApi.Request request, ActionCall.Action action) throws IamException {
        return attempt(action, () -> {
            AccountEntities account = store.account(caller(request).key().account());
            // Resolved again after the snapshot, so that a change cannot commit behind the revocation of its caller.
            return new ActionCall(request, authenticator.resolve(request.signer().orElseThrow()), account, random,
                    clock.instant());
        });
    }

    private interface Snapshot {
        ActionCall take() throws IamException;
    }

    private Map<String, ?> attempt(ActionCall.Action action, Snapshot snapshot) throws IamException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ActionCall call = snapshot.take();
            Map<String, ?> result = action.perform(call);
            if (call.commit(store, grants)) {
                return result;
            }
        }
        throw new IamException(Code.UNAVAILABLE, "Other requests keep changing this account; try again.");
    }

    private Caller caller(IamApi.Request request) throws IamException {
        IamApi.Signer signer = request.signer().orElseThrow(() -> new IamException(Code.ACCESS_DENIED,
                "This action needs a request that is signed with Signature Version 4."));
        store.awaitCurrent();
        return authenticator.resolve(signer);
    }

    public AccountEditor newAccountEditor(AccountName account) {
        return new AccountEditor(this, store, account);
    }
}
