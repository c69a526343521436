@import io.spillway.admin.AuditAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param AuditAnswer audit
@param String search
@template.layout(visit = visit, title = "Changes", command = "spillway cluster audit", content = @`
@template.settings.menu(visit = visit, here = "changes")
<form class="find"><label for="search">Containing</label><input id="search" name="search" value="${search}" autocomplete="off"><button>Search</button></form>
@if(audit.unreadNodes() != null && !audit.unreadNodes().isEmpty())
<p class="notice">These nodes do not answer, so changes that they have not passed on are missing: ${String.join(", ", audit.unreadNodes())}</p>
@endif
@if(audit.changes().isEmpty())
<p>${search.isEmpty() ? "No changes yet." : "No recent change contains this text."}</p>
@else
<p>The last ${audit.changes().size()} requested changes, newest first. The log itself keeps more.</p>
<table>
<thead><tr><th scope="col">At</th><th scope="col">Who</th><th scope="col" class="wide">Request</th><th scope="col">On</th><th scope="col">Result</th></tr></thead>
<tbody>
@for(var change : audit.changes())
<tr><td>${Words.formatEmbeddedTimes(change.time(), Words::formatExactTime)}</td><td>${change.who()}</td><td class="wide"><code>${change.what()}</code></td><td class="key">${change.on()}</td><td>${change.result()}</td></tr>
@endfor
</tbody>
</table>
@endif
`)
