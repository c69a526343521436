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
    private final SingleSignOn singleSignOn;

    ProviderLogins(SingleSignOn singleSignOn) {
        this.singleSignOn = singleSignOn;
    }

    @Override
    public boolean offersRedirect() {
        return singleSignOn.settings().oidc().flatMap(SsoSettings.Oidc::redirect).isPresent();
    }

    @Override
    public boolean offersPassword() {
        return singleSignOn.settings().ldap().isPresent();
    }

    @Override
    public URI redirect(String attempt) throws IamException {
        return singleSignOn.oidc().loginUrl(attempt);
    }

    @Override
    public Secret withCode(String attempt, String state, String code) throws IamException {
        return singleSignOn.adminToken(singleSignOn.oidc().finishLogin(attempt, state, code));
    }

    @Override
    public Secret withPassword(String user, String password) throws IamException {
        return singleSignOn.adminToken(singleSignOn.ldap().authenticate(user, password));
    }
}
