@import io.spillway.dashboard.Visit
@param Visit visit
@param String here
<h1>Settings</h1>
<nav class="tabs" aria-label="Settings">
<ul>
<li><a href="/settings" aria-current="${here.equals("keys") ? "page" : null}">S3 keys</a></li>
<li><a href="/settings/identities" aria-current="${here.equals("identities") ? "page" : null}">Identities</a></li>
<li><a href="/settings/webhooks" aria-current="${here.equals("webhooks") ? "page" : null}">Webhooks</a></li>
@if(visit.may("operator"))
<li><a href="/settings/administrators" aria-current="${here.equals("administrators") ? "page" : null}">Administrators</a></li>
<li><a href="/settings/changes" aria-current="${here.equals("changes") ? "page" : null}">Changes</a></li>
@endif
<li><a href="/settings/configuration" aria-current="${here.equals("configuration") ? "page" : null}">Configuration</a></li>
</ul>
</nav>
