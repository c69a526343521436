@import io.spillway.admin.SsoAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param SsoAnswer sso
@template.layout(visit = visit, title = "Single sign-on", command = "spillway serve --config spillway.yaml", content = @`
@template.settings.menu(visit = visit, here = "sso")
@for(var provider : sso.providers().entrySet())
<section>
<div class="title"><h2>${provider.getKey().equals("ldap") ? "LDAP" : "OpenID Connect"}</h2><form hx-post="/settings/sso/${provider.getKey()}/test" hx-target="next .answer">@template.part.deed(visit = visit, needs = "operator", label = "Test connection")</form></div>
<p><code>${provider.getValue()}</code></p>
<p class="muted">${provider.getKey().equals("ldap") ? "The test binds as the service account and reads both search bases." : "The test fetches the discovery document and signing keys. Only a login checks the client secret."}</p>
<div class="answer" aria-live="polite"></div>
</section>
@else
<section class="empty">@template.part.icon(name = "key")<h2>No identity provider</h2><p>Set <code>oidc.issuer</code> or <code>ldap.url</code> in each node's configuration, and people can log in with their company account.</p></section>
@endfor
<section>
<div class="title"><h2>Roles by group</h2><p>A person gets the strongest role of their groups</p></div>
<table data-plain>
<thead><tr><th scope="col">Role</th><th scope="col">Groups</th><th scope="col">Setting</th></tr></thead>
<tbody>
@for(var role : java.util.List.of("operator", "author", "viewer"))
<tr><td>${Words.capitalize(role)}</td><td class="key">@for(var group : sso.groupsByRole().getOrDefault(role, java.util.List.of()))<span class="badge">${group}</span> @else<span class="muted">None</span>@endfor</td><td><code>sso.${role}s</code></td></tr>
@endfor
</tbody>
</table>
</section>
`)
