package io.spillway.dashboard.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.part.JtesuccessGenerated;
import gg.jte.generated.precompiled.settings.JteidentitiesGenerated;
import gg.jte.generated.precompiled.settings.JtesecretGenerated;
import gg.jte.generated.precompiled.settings.JtessoGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AccountAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.IdentityAnswer;
import io.spillway.admin.IdentityAnswer.IamPolicy;
import io.spillway.admin.IdentityAnswer.UserKey;
import io.spillway.admin.SsoAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.IamCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Overwrite;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Visit;

/** IAM users with their keys and policies, and single sign-on. */
@Controller("/settings")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class IdentityPages {
    @Get("/identities")
    HttpResponse<String> identities(HttpRequest<?> request, @QueryValue(defaultValue = "default") String account)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String shown = visit.namespace().prefix() + NamespaceName.local(account);
        var view = new Identities(shown, Stream
                .concat(Stream.of(shown), Stream.of(visit.call(AccountCalls.list())).map(AccountAnswer::account))
                .distinct().sorted().toList(),
                List.of(visit.call(AccessCalls.identities())), List.of(visit.call(IamCalls.policies(account))));
        return Visit.renderHtml(out -> JteidentitiesGenerated.render(out, null, visit, view));
    }

    @Post("/identities/revoke")
    HttpResponse<String> revokeIdentity(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(AccessCalls.revokeIdentity(form.getOrDefault("arn", "")));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/users")
    HttpResponse<String> createUser(HttpRequest<?> request, @PathVariable String account,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.createUser(account, form.getOrDefault("name", "")));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/users/{user}/delete")
    HttpResponse<String> deleteUser(HttpRequest<?> request, @PathVariable String account, @PathVariable String user)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.deleteUser(account, user));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/users/{user}/keys")
    HttpResponse<String> createKey(HttpRequest<?> request, @PathVariable String account, @PathVariable String user)
            throws UnreachableException, RefusedException {
        UserKey key = PageAccess.currentVisit(request).call(IamCalls.createKey(account, user));
        return Visit.renderHtml(out -> JtesecretGenerated.render(out, null, "Key " + key.accessKeyId() + " of " + user,
                "Secret access key", key.secretAccessKey(), "")).header("HX-Trigger", "keys-changed");
    }

    @Post("/iam/{account}/users/{user}/keys/{id}/delete")
    HttpResponse<String> deleteKey(HttpRequest<?> request, @PathVariable String account, @PathVariable String user,
            @PathVariable String id) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.deleteKey(account, user, id));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/users/{user}/attachments")
    HttpResponse<String> attach(HttpRequest<?> request, @PathVariable String account, @PathVariable String user,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.attach(account, user, form.getOrDefault("arn", "")));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/users/{user}/detachments")
    HttpResponse<String> detach(HttpRequest<?> request, @PathVariable String account, @PathVariable String user,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.detach(account, user, form.getOrDefault("arn", "")));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/policies")
    HttpResponse<String> savePolicy(HttpRequest<?> request, @PathVariable String account,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String name = form.getOrDefault("name", "");
        Overwrite.askFirst(request, form, "Policy " + name, Stream.of(visit.call(IamCalls.policies(account)))
                .filter(policy -> !policy.builtIn() && policy.name().equalsIgnoreCase(name)).findAny()
                .map(IamPolicy::document));
        visit.execute(IamCalls.savePolicy(account, name, form.getOrDefault("document", "")));
        return Visit.reloadPage();
    }

    @Post("/iam/{account}/policies/{name}/delete")
    HttpResponse<String> deletePolicy(HttpRequest<?> request, @PathVariable String account, @PathVariable String name)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.deletePolicy(account, name));
        return Visit.reloadPage();
    }

    @Get("/sso")
    HttpResponse<String> singleSignOn(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        SsoAnswer sso = visit.call(IamCalls.singleSignOn());
        return Visit.renderHtml(out -> JtessoGenerated.render(out, null, visit, sso));
    }

    @Post("/sso/{type}/test")
    HttpResponse<String> testProvider(HttpRequest<?> request, @PathVariable String type)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(IamCalls.testProvider(type));
        return Visit.renderHtml(out -> JtesuccessGenerated.render(out, null, "The connection works."));
    }

    /** The identities of all accounts, and the policies of the selected one. */
    public record Identities(String account, List<String> accounts, List<IdentityAnswer> all,
            List<IamPolicy> policies) {
        public List<IdentityAnswer> users() {
            return all.stream().filter(identity -> identity.arn().startsWith("arn:aws:iam::" + account + ":user/"))
                    .toList();
        }

        public List<IdentityAnswer> others() {
            return all.stream().filter(identity -> !identity.arn().split(":")[5].startsWith("user/")).toList();
        }

        public String name(IdentityAnswer user) {
            return user.arn().substring(user.arn().lastIndexOf('/') + 1);
        }

        public String path(IdentityAnswer user) {
            return path() + "/users/" + AdminClient.encode(name(user));
        }

        public String path() {
            return "/settings/iam/" + account;
        }

        public List<IamPolicy> attachedPolicies(IdentityAnswer user) {
            return policies.stream().filter(policy -> policy.attachedTo().contains(user.arn())).toList();
        }

        public List<String> inlinePolicyNames(IdentityAnswer user) {
            List<String> names = new ArrayList<>(user.policies());
            attachedPolicies(user).forEach(policy -> names.remove(policy.name()));
            return names;
        }
    }
}
