package io.spillway.appliance.iam;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.SsoAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.sso.SingleSignOn;
/** The configured identity providers. */
@Controller("/v1/sso")
@ExecuteOn(TaskExecutors.BLOCKING)
public class SsoController {
    private final SingleSignOn sso;

    SsoController(SingleSignOn sso) {
        this.sso = sso;
    }

    /** The providers, and the groups that get each admin role. */
    @Get
    @Needs(Role.VIEWER)
    SsoAnswer singleSignOn() {
        Map<String, String> providers = new TreeMap<>();
        sso.settings().oidc().ifPresent(oidc -> providers.put("oidc", oidc.issuer().toString()));
        sso.settings().ldap().ifPresent(ldap -> providers.put("ldap", ldap.url().toString()));
        return new SsoAnswer(providers, sso.settings().groupsByRole());
    }

    /** Connects to the provider of type oidc or ldap. */
    @Post("/{type}/tests")
    @Needs(Role.OPERATOR)
    void testProvider(@PathVariable String type) {
        try {
            switch (type) {
                case "oidc" -> sso.oidc().testConnection();
                case "ldap" -> sso.ldap().testConnection();
                default -> throw new HttpStatusException(HttpStatus.NOT_FOUND, "the provider types are oidc and ldap");
            }
        } catch (IamException | IOException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "the connection test failed: " + e.getMessage());
        }
    }
}
