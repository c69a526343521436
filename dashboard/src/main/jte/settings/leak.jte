@import io.spillway.admin.AdminClient
@import io.spillway.admin.KeyTraceAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param KeyTraceAnswer trace
@param String since
@template.layout(visit = visit, title = "What comes from key " + trace.accessKeyId(), command = "spillway key trace " + trace.accessKeyId(), content = @`
@template.settings.menu(visit = visit, here = "keys")
<form class="find"><label for="since">Leaked since (UTC)</label><input id="since" name="since" type="datetime-local" value="${since}"><button>Show</button></form>
<div id="findings" aria-live="polite">@template.settings.leakFindings(trace = trace, lead = "Nothing has been changed yet.")</div>
<form class="deeds" hx-post="/settings/keys/${AdminClient.encode(trace.accessKeyId())}/revoke" hx-target="#findings" hx-confirm="Disable this key and remove what it has granted ${since.isEmpty() ? "at any time" : "since " + since}? Removals cannot be undone.">
<input type="hidden" name="since" value="${since}">
<button class="danger">Revoke key and grants</button>
</form>
`)
