package io.spillway.appliance.admin;

import java.net.URI;

import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.dashboard.ExternalLogin;
import io.spillway.identity.sso.SingleSignOn;
import io.spillway.identity.sso.SsoSettings;
import jakarta.inject.Singleton;
/** Connects the dashboard's login page to the identity providers. */
@Singleton
final class ProviderLogins implements ExternalLogin {
    private final SingleSignOn providers;

    ProviderLogins(SingleSignOn providers) {
        this.providers = providers;
    }

    @Override
    public boolean offersRedirect() {
        return providers.settings().oidc().flatMap(SsoSettings.Oidc::redirect).isPresent();
    }

    @Override
    public boolean offersPassword() {
        return providers.settings().ldap().isPresent();
    }

    @Override
    public URI redirect(String attempt) throws IamException {
        return providers.oidc().loginUrl(attempt);
    }

    @Override
    public Secret withCode(String attempt, String state, String code) throws IamException {
        return providers.adminToken(providers.oidc().finishLogin(attempt, state, code));
    }

    @Override
    public Secret withPassword(String user, String password) throws IamException {
        return providers.adminToken(providers.ldap().authenticate(user, password));
    }
}
