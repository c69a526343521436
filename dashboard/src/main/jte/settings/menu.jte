@import io.spillway.dashboard.Visit
@param Visit visit
@param String here
<h1>Settings</h1>
<nav class="tabs" aria-label="Settings">
<ul>
<li><a href="/settings" aria-current="${here.equals("keys") ? "page" : null}">S3 keys</a></li>
<li><a href="/settings/identities" aria-current="${here.equals("identities") ? "page" : null}">Users and policies</a></li>
<li><a href="/settings/sso" aria-current="${here.equals("sso") ? "page" : null}">Single sign-on</a></li>
<li><a href="/settings/webhooks" aria-current="${here.equals("webhooks") ? "page" : null}">Webhooks</a></li>
@if(visit.hasRole("operator"))
<li><a href="/settings/administrators" aria-current="${here.equals("administrators") ? "page" : null}">Administrators</a></li>
<li><a href="/settings/changes" aria-current="${here.equals("changes") ? "page" : null}">Audit log</a></li>
@endif
<li><a href="/settings/configuration" aria-current="${here.equals("configuration") ? "page" : null}">Configuration</a></li>
</ul>
</nav>
