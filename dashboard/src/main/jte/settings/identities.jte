@import io.spillway.admin.IdentityAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param IdentityAnswer[] identities
@template.layout(visit = visit, title = "Identities", command = "spillway identity list", content = @`
@template.settings.menu(visit = visit, here = "identities")
<p>Accounts create users, groups and roles with the IAM API on the S3 port, for example with <code>aws iam create-user</code>.</p>
<div class="answer" id="answer" aria-live="polite"></div>
@if(identities.length > 0)
<table>
<thead><tr><th scope="col">ARN</th><th scope="col" class="wide">Groups</th><th scope="col">Policies</th><th scope="col" class="wide">Active keys</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var identity : identities)
<tr><td><code>${identity.arn()}</code></td><td class="wide">${String.join(", ", identity.groups())}</td><td>${String.join(", ", identity.policies())}</td><td class="wide">${String.join(", ", identity.activeKeys())}</td><td>
@if(visit.may("operator") && (identity.arn().contains(":role/") || !identity.activeKeys().isEmpty()))
<details class="more"><summary>Revoke<span class="unseen"> ${identity.arn()}</span></summary>
<form class="deeds" hx-post="/settings/identities/revoke" hx-target="#answer">
<input type="hidden" name="arn" value="${identity.arn()}">
<button class="quiet">${identity.activeKeys().isEmpty() ? "End all sessions" : "Delete all access keys"}</button>
</form></details>
@endif
</td></tr>
@endfor
</tbody>
</table>
@endif
`)
