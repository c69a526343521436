@import java.time.Instant
@import io.spillway.admin.AdminClient
@import io.spillway.admin.KeyTraceAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param KeyTraceAnswer trace
@param String since
@param Instant cutoff
@template.layout(visit = visit, title = "What comes from key " + trace.accessKeyId(), command = "spillway key trace " + trace.accessKeyId(), content = @`
@template.settings.menu(visit = visit, here = "keys")
<h2>What comes from key <code>${trace.accessKeyId()}</code></h2>
<form class="find"><label for="since">Leaked since (UTC)</label><input id="since" name="since" type="datetime-local" value="${since}"><button>Show</button></form>
<div id="findings" aria-live="polite">@template.settings.leakFindings(trace = trace, since = cutoff, lead = "Nothing has been changed yet.")</div>
<form class="deeds" hx-post="/settings/keys/${AdminClient.encode(trace.accessKeyId())}/revoke" hx-target="#findings" hx-include="#since" hx-confirm="Disable key ${trace.accessKeyId()} and remove what it has granted ${since.isEmpty() ? "at any time" : "since " + since + " UTC"}? Removals cannot be undone.">
<input type="hidden" name="shown" value="${since}">
<button class="danger">Revoke key and grants</button>
</form>
`)
