@import io.spillway.dashboard.Words
@import io.spillway.dashboard.SettingsPages.Keys
@import io.spillway.dashboard.Visit
@param Visit visit
@param Keys keys
@template.layout(visit = visit, title = "S3 keys", command = "spillway key list", content = @`
@template.settings.menu(visit = visit, here = "keys")
<div class="answer" id="answer" aria-live="polite"></div>
<div id="key-list" class="card" hx-get="/settings" hx-trigger="keys-changed from:body" hx-select="#key-list" hx-swap="outerHTML">
@if(keys.keys().size() == 1)
<p>Only the root key exists. Create one for each client, so that you can revoke them separately.</p>
@endif
  <table>
<thead><tr><th scope="col">Key</th><th scope="col" class="wide">Account</th><th scope="col">Permissions</th><th scope="col" class="wide">Expires</th><th scope="col">State</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var key : keys.keys())
<tr><td><code>${key.accessKeyId()}</code></td><td class="wide">${key.account()}</td><td>${key.describeRights()}</td><td class="wide">${key.ends() == null ? "never" : Words.formatEmbeddedTimes(key.ends())}</td><td><span class="badge ${key.works() ? "good" : "warn"}">${key.works() ? "Active" : "Inactive"}</span></td><td>
@if(visit.hasRole("operator"))
<details class="more"><summary>Change<span class="unseen"> ${key.accessKeyId()}</span></summary>
<div class="deeds">
<button class="quiet" hx-post="/settings/keys/${key.accessKeyId()}/rotate" hx-confirm="Rotate this key? The old one stops working in 7 days." hx-target="#answer">Rotate; the old one works 7 more days</button>
<button class="quiet" hx-post="/settings/keys/${key.accessKeyId()}/${key.scanner() ? "unmark" : "mark"}" hx-target="#answer">${key.scanner() ? "Count its reads again" : "Mark as a scanner"}</button>
@if(key.works())
<button class="quiet" hx-post="/settings/keys/${key.accessKeyId()}/disable" hx-confirm="Disable this key? Clients that use it lose access until you enable it." hx-target="#answer">Disable</button>
@else
<button class="quiet" hx-post="/settings/keys/${key.accessKeyId()}/enable" hx-target="#answer">Enable</button>
@endif
<button class="quiet" hx-post="/settings/keys/${key.accessKeyId()}/delete" hx-confirm="Delete this key? Clients that use it lose access at once." hx-target="#answer">Delete permanently</button>
<a href="/settings/keys/${key.accessKeyId()}/trace">Leaked? Trace and revoke</a>
</div></details>
@endif
</td></tr>
@endfor
</tbody>
</table>
  </div>
<section>
<h2>Create a key</h2>
<form class="fields" hx-post="/settings/keys" hx-target="#answer">
<label>Account <input name="account" required autocomplete="off" placeholder="research"></label>
<label>Only this bucket <input name="bucket" autocomplete="off" placeholder="empty for any"></label>
<label>Only this prefix <input name="prefix" autocomplete="off" placeholder="empty for any"></label>
<label>Expires after <input name="expires" autocomplete="off" placeholder="never, or 90d"></label>
<label class="check"><input type="checkbox" name="readOnly" value="yes"> Read-only</label>
<label class="check"><input type="checkbox" name="scanner" value="yes"> Scanner: policies ignore its reads</label>
<label class="check"><input type="checkbox" name="bypassGovernance" value="yes"> May bypass governance retention and remove legal holds</label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Create key", look = "main")</div>
</form>
</section>
`)
