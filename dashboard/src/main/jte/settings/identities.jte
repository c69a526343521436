@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.settings.IdentityPages.Identities
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Identities view
@template.layout(visit = visit, title = "Users and policies", command = "spillway account identity list", content = @`
@template.settings.menu(visit = visit, here = "identities")
@if(view.accounts().size() > 1)
<form class="find"><label for="account">Account</label><select id="account" name="account">@for(var account : view.accounts())<option selected="${account.equals(view.account())}">${account}</option>@endfor</select><button>Show</button></form>
@endif
<div class="answer" id="answer" aria-live="polite"></div>
<section id="users" hx-get="/settings/identities?account=${view.account()}" hx-trigger="keys-changed from:body" hx-select="#users" hx-swap="outerHTML">
<div class="title"><h2>Users of account ${view.account()}</h2><button class="main" data-dialog="user">Add user</button></div>
@if(view.users().isEmpty())
<div class="empty">@template.part.icon(name = "key")<p>No users yet. A user has its own access keys, and can do only what its policies allow.</p></div>
@else
<table class="stack" data-plain hx-target="#answer" hx-inherit="hx-target">
<thead><tr><th scope="col">User</th><th scope="col">Policies</th><th scope="col">Active keys</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var user : view.users())
<tr><td class="key">${view.name(user)}@if(!user.groups().isEmpty())<br><small>Groups: ${Words.list(user.groups())}</small>@endif</td>
<td class="key" data-name="Policies">
@for(var policy : view.attachedPolicies(user))
<div>${policy.name()} @if(visit.hasRole("operator"))<button class="quiet danger" name="arn" value="${policy.arn()}" hx-post="${view.path(user)}/detachments" hx-confirm="Detach ${policy.name()}? The permissions of ${view.name(user)} change at once.">Detach</button>@endif</div>
@endfor
@for(var policy : view.inlinePolicyNames(user))<div>${policy} <span class="badge">Inline</span></div>@endfor
@if(visit.hasRole("operator"))
<details><summary>Attach a policy</summary><form class="deeds" hx-post="${view.path(user)}/attachments"><select name="arn" aria-label="Policy">@for(var policy : view.policies())<option value="${policy.arn()}">${policy.name()}</option>@endfor</select><button>Attach policy</button></form></details>
@endif
</td>
<td data-name="Active keys">
@for(var key : user.activeKeys())
<div><code>${key}</code> @if(visit.hasRole("operator"))<button class="quiet danger" hx-post="${view.path(user)}/keys/${key}/delete" hx-confirm="Delete ${key}? Clients that use it lose access at once.">Delete key</button> <a href="/settings/keys/${key}/trace">Trace</a>@endif</div>
@endfor
@if(visit.hasRole("operator"))<button class="quiet" hx-post="${view.path(user)}/keys">Create key</button>@endif
</td>
<td class="n">@if(visit.hasRole("operator"))<button class="quiet danger" hx-post="${view.path(user)}/delete" hx-confirm="Delete ${view.name(user)} with all keys and inline policies? Objects stay. This cannot be undone.">Delete user</button>@endif</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
<section>
<div class="title"><h2>Access policies</h2><button data-dialog="policy">Write policy</button></div>
@for(var policy : view.policies())
<details class="access-policy"><summary>${policy.name()} @if(policy.builtIn())<span class="badge">Built-in</span>@endif <small>${Words.count(policy.attachedTo().size(), "attachment")}</small></summary>
@if(policy.builtIn() || !visit.hasRole("operator"))
<pre tabindex="0">${policy.document()}</pre>
@else
<form hx-post="${view.path()}/policies" hx-target="next .answer">
<input type="hidden" name="name" value="${policy.name()}">
@template.part.seen(version = policy.document())
<textarea name="document" data-draft="policy ${policy.name()}" rows="12" spellcheck="false" aria-label="Document of ${policy.name()}">${policy.document()}</textarea>
<div class="deeds"><button>Save changes</button><button type="button" class="danger" hx-post="${view.path()}/policies/${AdminClient.encode(policy.name())}/delete" hx-confirm="Delete ${policy.name()} with all its versions?">Delete policy</button></div>
</form>
<div class="answer" aria-live="polite"></div>
@endif
</details>
@endfor
</section>
@if(!view.others().isEmpty())
<section id="roles">
<div class="title"><h2>Groups and roles of all accounts</h2><p>Edit them with <code>aws iam</code></p></div>
<table>
<thead><tr><th scope="col">ARN</th><th scope="col" class="wide">Groups</th><th scope="col">Policies</th><th scope="col" class="wide">Active keys</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var identity : view.others())
<tr><td><code>${identity.arn()}</code></td><td class="wide">${String.join(", ", identity.groups())}</td><td>${String.join(", ", identity.policies())}</td><td class="wide">${String.join(", ", identity.activeKeys())}</td><td>
@if(visit.hasRole("operator") && (identity.arn().contains(":role/") || !identity.activeKeys().isEmpty()))
<details class="more"><summary>Revoke<span class="unseen"> ${identity.arn()}</span></summary>
<form class="deeds" hx-post="/settings/identities/revoke" hx-confirm="Revoke these credentials? Clients that use them lose access at once." hx-target="#answer">
<input type="hidden" name="arn" value="${identity.arn()}">
<button class="quiet">${identity.activeKeys().isEmpty() ? "End all sessions" : "Delete all access keys"}</button>
</form></details>
@endif
</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
@template.part.operatorDialog(visit = visit, id = "user", title = "New user", action = view.path() + "/users", label = "Create user", content = @`
<label class="full">Name <input name="name" required autocomplete="off"><small>The user starts without keys or permissions.</small></label>
`)
@template.part.operatorDialog(visit = visit, id = "policy", title = "New access policy", action = view.path() + "/policies", label = "Save policy", content = @`
<label class="full">Name <input name="name" required autocomplete="off"><small>An existing policy of this name gets a new version.</small></label>
<label class="full">Document <textarea name="document" data-draft="new" rows="12" required spellcheck="false">{
  "Version": "2012-10-17",
  "Statement": [{
    "Effect": "Allow",
    "Action": ["s3:ListBucket", "s3:GetObject"],
    "Resource": [
      "arn:aws:s3:::example",
      "arn:aws:s3:::example/*"
    ]
  }]
}</textarea></label>
`)
`)
