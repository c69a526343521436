@import io.spillway.dashboard.SettingsPages.Administrators
@import io.spillway.dashboard.Visit
@param Visit visit
@param Administrators administrators
@template.layout(visit = visit, title = "Administrators", command = "spillway key admin list", content = @`
@template.settings.menu(visit = visit, here = "administrators")
<p>These keys give access to the dashboard and the admin API. The token in the data directory also works.</p>
<div class="answer" id="answer" aria-live="polite"></div>
<div id="administrators" hx-get="/settings/administrators" hx-trigger="keys-changed from:body" hx-select="#administrators" hx-swap="outerHTML">
@if(administrators.keys().isEmpty())
<p>No admin keys yet. Create one for each person, so that the audit log names them.</p>
@else
<table>
<thead><tr><th scope="col">Name</th><th scope="col">Role</th><th scope="col" class="wide">Created</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var key : administrators.keys())
<tr><td>${key.name()}</td><td>${key.role()}</td><td class="wide">@template.part.time(at = key.created())</td><td><details class="more"><summary>Delete…<span class="unseen"> ${key.name()}</span></summary><button class="quiet" hx-post="/settings/administrators/${key.name()}/delete" hx-confirm="Delete this admin key? Its owner loses access at once." hx-target="#answer">Log ${key.name()} out and delete the key</button></details></td></tr>
@endfor
</tbody>
</table>
@endif
</div>
<section>
<h2>Create a key</h2>
<form class="fields" hx-post="/settings/administrators" hx-target="#answer">
<label>Name <input name="name" required autocomplete="off" placeholder="anna"></label>
<label>Role <select name="role"><option value="viewer">viewer: read-only access</option><option value="author">author: writes and runs policies, recalls objects</option><option value="operator">operator: full access</option></select></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Create admin key", look = "main")</div>
</form>
</section>
`)
