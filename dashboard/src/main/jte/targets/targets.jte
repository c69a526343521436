@import io.spillway.admin.TargetState
@import io.spillway.admin.StatusAnswer
@import io.spillway.admin.LineAnswer
@import io.spillway.admin.WorkState
@import io.spillway.dashboard.targets.TargetPages.Targets
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Targets targets
@template.layout(visit = visit, title = "Targets", command = "spillway target list", live = true, content = @`
<div class="title"><h1>Targets</h1>@if(!targets.rows().isEmpty())<div class="deeds"><button data-prices>Prices</button>@if(targets.anyEncrypted())<a class="button" href="/targets/recovery-key">Recovery key</a>@endif<a class="button main" href="/targets/new">Add target</a></div>@endif</div>
@if(targets.rows().isEmpty())
<section class="empty">@template.part.icon(name = "cloud")
<h2>No targets yet</h2>
<p>A target is a bucket in a cloud, or a folder. Policies move cold objects there, and metadata is backed up there daily.</p>
<a class="button main" href="/targets/new">Add target</a>
</section>
@else
<%-- A refresh keeps this, because loading it sends requests to the targets. --%>
<div id="retention-gaps" hx-preserve hx-get="/targets/retention-gaps" hx-trigger="load" aria-live="polite"></div>
@for(var row : targets.rows())
!{var name = row.target().name(); var holds = row.holds(); var hasKeys = !row.target().type().equals("directory") && visit.hasRole("operator");}
<section class="target">
<div class="title"><h2>@template.part.swatch(places = targets.places(), target = name) ${name} <span class="badge ${row.needsAttention() ? "bad" : row.alarms().isEmpty() ? "good" : "warn"}">${row.needsAttention() ? "Needs attention" : Words.capitalize(row.target().describeState())}</span></h2><p class="key">${row.target().where()}</p></div>
@template.part.alarms(alarms = row.alarms())
@if(row.target().awaitsRecoveryKey())<p class="notice warn">Local copies stay and offloads wait until you <a href="/targets/recovery-key">confirm the key</a>.</p>@endif
@if(row.isContested())
<div class="deeds">
<form hx-post="/targets/${name}/take-over" hx-target="next .answer" hx-disabled-elt="find button" hx-confirm="Continue with this copy? The other copy can then no longer write to ${name}, and what it has written stays unknown here. What was deleted here is deleted from the target, even if that copy needs it.">@template.part.deed(visit = visit, needs = "operator", label = "Take over", look = "danger")</form>
<form hx-post="/targets/detach" hx-target="next .answer" hx-confirm="Leave all targets to the other copy? Tiered objects stay readable here only while that copy keeps them.">@template.part.deed(visit = visit, needs = "operator", label = "Become a separate appliance")</form>
</div>
<div class="answer" aria-live="polite"></div>
@endif
        @if(!row.isInService() && holds.state() != TargetState.ALARM)
<p class="notice bad">Target ${name} ${Words.formatEmbeddedTimes(row.target().describeState())}. @if(targets.counted())It has the only copy of ${Words.size(StatusAnswer.orZero(holds.bytesOnlyThere()))}, and of the histories and expired versions that were moved to it.@endif</p>
@endif
<dl class="stats">
<div><dt>Stored</dt><dd>${targets.counted() ? Words.size(StatusAnswer.orZero(holds.bytes())) : "Unknown"}</dd><dd class="muted">${targets.counted() ? Words.count(StatusAnswer.orZero(holds.objects()), "object version") : "still being counted"}</dd></div>
<div><dt>Moved today</dt><dd>${Words.size(holds.bytesToday())}</dd><dd class="muted">${Words.count(holds.movedToday(), "move")}@if(StatusAnswer.orZero(holds.waiting()) > 0), <a href="/work">${Words.count(StatusAnswer.orZero(holds.waiting()))} queued</a>@endif</dd></div>
<div><dt>Last backup</dt><dd>@if(holds.lastBackup() == null && !targets.counted())Unknown@else@template.part.time(at = holds.lastBackup())@endif</dd><dd class="muted">next: @template.part.time(at = holds.nextBackup())</dd></div>
<div><dt>Restore check passed</dt><dd>@template.part.time(at = holds.lastRestoreCheck())</dd></div>
@for(var audit : row.audit().stream().toList())
                <div><dt>Last audit</dt>@if(audit.state() == WorkState.DONE && audit.assessment() != null)<dd>@template.part.time(at = audit.ended())</dd><dd class="${audit.assessment().holds() ? "muted" : "alarm"}">${Words.capitalize(audit.assessment().headline())}</dd>@else<dd>${audit.state() == WorkState.NONE ? "never" : audit.state().label()}</dd><dd class="muted">${audit.problem()}</dd>@endif</div>
            @endfor
            <div><dt>Requests since startup</dt><dd>${Words.count(row.target().calls())}</dd><dd class="muted">${Words.count(row.target().failedCalls())} failed</dd></div>
</dl>
<details id="details-${name}" class="target-details"><summary>Details</summary>
<dl class="facts">
@if(StatusAnswer.orZero(holds.deadBytes()) > 0)<div><dt>Garbage</dt><dd>${Words.size(StatusAnswer.orZero(holds.deadBytes()))}, billed until it is collected</dd></div>@endif
@if(!row.target().details().isEmpty())<div><dt>Connection</dt><dd>${String.join("; ", row.target().details())}</dd></div>@endif
<div><dt>Line</dt><dd>${row.target().line() == null ? "not measured" : row.target().line().toString()}</dd></div>
<div><dt>Storage class</dt><dd>${row.target().storageClass()}</dd></div>
@if(row.target().layout().equals("native"))<div><dt>Objects</dt><dd>each under its own name</dd></div>@elseif(row.target().packObjects() > 1)<div><dt>Packs</dt><dd>up to ${Words.size(row.target().packBytes())} and ${Words.count(row.target().packObjects(), "object")}</dd></div>@endif
<div><dt>Owner</dt><dd>${row.target().owner()}</dd></div>
<div><dt>Location</dt><dd>${row.target().offSite() ? "off-site" : "at this site"}</dd></div>
<div><dt>Encryption</dt><dd>${row.target().encryption()}</dd></div>
<div><dt>Compression</dt><dd>${row.target().compression()}@if(row.target().compressedBytes() < row.target().originalBytes()): ${Words.size(row.target().originalBytes())} compressed to ${Words.size(row.target().compressedBytes())} since the node started@endif</dd></div>
<div><dt>Open to lifecycle rules of</dt><dd>${row.target().accounts().isEmpty() ? "no account" : row.target().accounts().contains("*") ? "all accounts" : "account " + String.join(", ", row.target().accounts())}</dd></div>
@if(row.target().pace() != null)<div><dt>Rate limit</dt><dd>${row.target().pace()}</dd></div>@endif
</dl>
</details>
<div class="deeds">
<form hx-post="/targets/${name}/probe" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Probe")</form>
<form hx-post="/targets/${name}/full-probe" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Full probe")</form>
<form hx-post="/targets/${name}/line-probe" hx-target="next .answer" hx-disabled-elt="find button" hx-confirm="Measure the line to ${name}? ${LineAnswer.COST}">@template.part.deed(visit = visit, needs = "operator", label = "Measure the line")</form>
<form hx-post="/targets/${name}/backup" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Back up metadata")</form>
<button hx-get="/targets/${name}/branches" hx-target="next .answer">Backup branches</button>
<form hx-post="/targets/${name}/audit" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Audit")</form>
<button hx-get="/targets/${name}/audit" hx-target="next .answer">Last audit</button>
<form hx-post="/targets/${name}/location" hx-target="next .answer" hx-confirm="${row.target().offSite() ? "Would target " + name + " be lost with this site?" : "Would target " + name + " survive the loss of this site? Spillway cannot check that."}"><input type="hidden" name="off-site" value="${row.target().offSite() ? "off" : "on"}">@template.part.deed(visit = visit, needs = "operator", label = row.target().offSite() ? "Declare at this site" : "Declare off-site")</form>
<form hx-post="/targets/${name}/remove" hx-target="next .answer" hx-confirm="Remove target ${name}? Metadata backups to it stop. This is refused while objects or policies use it.">@template.part.deed(visit = visit, needs = "operator", label = "Remove", look = "danger")</form>
@if(hasKeys)<button data-dialog="credentials-${name}">Replace credentials</button>@endif
</div>
<div class="answer" aria-live="polite"></div>
@if(hasKeys)
<dialog id="credentials-${name}" aria-label="New credentials for ${name}">
<h2>New credentials for ${name}</h2>
<form class="fields" method="post" hx-post="/targets/${name}/credentials" hx-target="find .answer" hx-disabled-elt="find button">
<p class="muted">If the target rejects them, the current credentials stay in use.</p>
@template.targets.credentials(type = row.target().type())
<div><div class="answer" aria-live="polite"></div><button class="main">Save credentials</button> <button type="reset" data-close>Cancel</button></div>
</form>
</dialog>
@endif
</section>
@endfor
@if(targets.rows().stream().anyMatch(row -> !row.target().type().equals("directory")))<div id="cache" hx-preserve hx-get="/cache?refresh" hx-trigger="load, every 10s" aria-live="polite"></div>@endif
@endif
`)
