package io.spillway.appliance.iam;

import java.util.List;

import io.micronaut.context.BeanProvider;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.IdentityAnswer.IamPolicy;
import io.spillway.admin.IdentityAnswer.UserKey;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.Parameter;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.identity.IdentityAdministration;
import io.spillway.identity.action.AccountEditor;
import io.spillway.identity.action.IamService;
import org.jspecify.annotations.Nullable;

/** Lets an operator manage the users and policies of an account without a key of that account. */
@Controller("/v1/iam/{account}")
@ExecuteOn(TaskExecutors.BLOCKING)
public class IamController {
    private final IdentityAdministration identities;
    private final BeanProvider<IamService> iam;
    private final ClusterView cluster;

    IamController(IdentityAdministration identities, BeanProvider<IamService> iam, ClusterView cluster) {
        this.identities = identities;
        this.iam = iam;
        this.cluster = cluster;
    }

    /** The account's managed policies, and the built-in ones. */
    @Get("/policies")
    @Needs(Role.VIEWER)
    List<IamPolicy> managedPolicies(@PathVariable String account) throws IamException {
        return identities.policies(RequestNamespace.qualifyAccount(account)).stream()
                .map(policy -> new IamPolicy(policy.arn(), policy.name(), policy.builtIn(), policy.document(),
                        policy.attachedTo()))
                .toList();
    }

    /** Creates a user without keys or permissions. */
    @Post("/users")
    @Needs(Role.OPERATOR)
    void createUser(@PathVariable String account, @Body NewUser body) throws IamException, ObjectStoreException {
        accountEditor(account).createUser(requireField(body.name()));
    }

    /** Deletes a user with its keys, inline policies and memberships. */
    @Delete("/users/{user}")
    @Needs(Role.OPERATOR)
    void deleteUser(@PathVariable String account, @PathVariable String user) throws IamException, ObjectStoreException {
        accountEditor(account).deleteUser(user);
    }

    /** Creates an access key for a user. */
    @Post("/users/{user}/keys")
    @Needs(Role.OPERATOR)
    UserKey createKey(@PathVariable String account, @PathVariable String user)
            throws IamException, ObjectStoreException {
        var key = accountEditor(account).createKey(user);
        return new UserKey(key.id(), key.secret().reveal());
    }

    /** Deletes an access key of a user. */
    @Delete("/users/{user}/keys/{id}")
    @Needs(Role.OPERATOR)
    void deleteKey(@PathVariable String account, @PathVariable String user, @PathVariable String id)
            throws IamException, ObjectStoreException {
        accountEditor(account).deleteKey(user, id);
    }

    /** Attaches a managed policy to a user. */
    @Post("/users/{user}/attachments")
    @Needs(Role.OPERATOR)
    void attach(@PathVariable String account, @PathVariable String user, @Body Attachment body)
            throws IamException, ObjectStoreException {
        accountEditor(account).attach(user, requireField(body.arn()));
    }

    /** Detaches a managed policy from a user. */
    @Post("/users/{user}/detachments")
    @Needs(Role.OPERATOR)
    void detach(@PathVariable String account, @PathVariable String user, @Body Attachment body)
            throws IamException, ObjectStoreException {
        accountEditor(account).detach(user, requireField(body.arn()));
    }

    /** Creates a managed policy, or its next default version. */
    @Post("/policies")
    @Needs(Role.OPERATOR)
    void savePolicy(@PathVariable String account, @Body PolicyDocument body) throws IamException, ObjectStoreException {
        accountEditor(account).savePolicy(requireField(body.name()), requireField(body.document()));
    }

    /** Deletes a managed policy that is not attached. */
    @Delete("/policies/{name}")
    @Needs(Role.OPERATOR)
    void deletePolicy(@PathVariable String account, @PathVariable String name)
            throws IamException, ObjectStoreException {
        accountEditor(account).deletePolicy(name);
    }

    /** Avoids 403, which would blame the caller's role. */
    @Error
    HttpResponse<ErrorAnswer> refused(IamException e) {
        return toErrorResponse(e);
    }

    static HttpResponse<ErrorAnswer> toErrorResponse(IamException e) {
        return HttpResponse.<ErrorAnswer>status(e.code() == IamException.Code.ACCESS_DENIED
                ? HttpStatus.CONFLICT
                : HttpStatus.valueOf(e.code().status())).body(new ErrorAnswer(e.text()));
    }

    private AccountEditor accountEditor(String account) throws ObjectStoreException {
        AccountName name = RequestNamespace.qualifyAccount(account);
        if (!name.equals(AccountName.DEFAULT)
                && cluster.status().accounts().stream().noneMatch(usage -> usage.account().equals(name))) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "there is no account " + name + "; create it with spillway key create");
        }
        return iam.get().newAccountEditor(name);
    }

    private static String requireField(@Nullable String field) {
        return Parameter.read(text -> text, field);
    }

    /** Bodies are public so that the audit log can read their names. */
    @Serdeable
    public record NewUser(@Nullable String name) {}

    @Serdeable
    public record Attachment(@Nullable String arn) {}

    @Serdeable
    public record PolicyDocument(@Nullable String name, @Nullable String document) {}
}
