@import io.spillway.admin.WorkState
@import io.spillway.admin.RollbackAnswer
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.PastFolder
@import io.spillway.dashboard.protect.ProtectionPages
@import java.util.List
@param Visit visit
@param RollbackAnswer job
!{var home = ProtectionPages.link(visit, job.bucket()); var self = home + "/rollbacks/" + job.id(); var plan = job.planned(); var done = job.done();}
!{boolean busy = job.state() == WorkState.PLANNING || job.state() == WorkState.RUNNING; boolean over = job.state().isOver();}
@template.layout(visit = visit, title = "Rollback of " + job.bucket(), command = "spillway bucket rollback " + Shell.quote(job.bucket()) + " --to " + job.to() + (job.prefix().isEmpty() ? "" : (job.exact() ? " --key " : " --prefix ") + Shell.quote(job.prefix())), content = @`
<div id="now" hx-get="${self}?refresh" hx-trigger="every ${busy ? "1s" : "5s"}" hx-select="#now" hx-swap="outerHTML" hx-disinherit="*">
<p class="path"><a href="/protection">Protection</a> / <a href="${home}">${job.bucket()}</a> /</p>
<h1>Rollback</h1>
<p class="key"><span class="badge ${job.state() == WorkState.DONE ? "good" : job.state() == WorkState.FAILED ? "bad" : ""}">${Words.capitalize(job.state().label())}</span> @if(job.prefix().isEmpty())The whole bucket@else${job.exact() ? "Key" : "Folder"} <code>${job.prefix()}</code>@endif to ${PastFolder.formatExactTime(job.to())}</p>
@if(job.problem() != null)<p class="notice bad">${Words.capitalize(job.problem())}.</p>@endif
@if(job.undo() != null)
<section>
<h2>${over ? "Result" : "Progress"}</h2>
<p>@if(!over)<progress value="${done.changes()}" max="${Math.max(1, plan.changes())}" aria-label="Keys done"></progress> @endif Rolled back ${Words.count(done.changes())} of ${Words.count(plan.changes(), "key")}.</p>
<dl class="facts">
@template.protect.keys(keys = done, count = done.gone(), action = "gone", label = "Not changed", meaning = "the earlier content no longer exists")
@template.protect.keys(keys = done, count = done.skipped(), action = "skipped", label = "Not changed", meaning = "written again since the plan")
</dl>
<p>To undo it, roll back to ${PastFolder.formatExactTime(job.undo())}, just before it began.</p>
@if(over)<form class="deeds" hx-post="${new PastFolder(home, job.undo(), "").rollbackUrl(job.prefix(), job.exact())}" hx-target="#answer">@template.part.deed(visit = visit, needs = "operator", label = "Undo…")</form>@endif
</section>
@endif
<section>
<h2>Plan</h2>
@if(job.state() == WorkState.PLANNING)
<p>Counting: ${Words.count(plan.changes(), "difference")} so far. Nothing has changed yet.</p>
@else
@if(job.deletedBucket())<p>The bucket was deleted. It comes back with its settings.</p>@endif
<dl class="facts">
@template.protect.keys(keys = plan, count = plan.restored(), action = "restore", label = "Restore", meaning = "deleted or renamed since")
@template.protect.keys(keys = plan, count = plan.reverted(), action = "revert", label = "Revert", meaning = "overwritten since")
@template.protect.keys(keys = plan, count = plan.removed(), action = "remove", label = "Remove", meaning = "created since")
@template.protect.keys(keys = plan, count = plan.versionsOnly(), action = "versions", label = "Versions only", meaning = "only noncurrent versions change")
@template.protect.keys(keys = plan, count = plan.copied(), action = "copy", label = "Copy on top", meaning = "a newer version is locked")
@template.protect.keys(keys = plan, count = plan.gone(), action = "gone", label = "Leave", meaning = "the earlier content no longer exists")
</dl>
@if(plan.copied() > 0)<p>Locked versions stay. The copies on top of them take ${Words.size(plan.copiedBytes())}${job.copyCost() == null ? "" : ", and cost at most " + job.copyCost() + " to download"}.</p>
@elseif(plan.changes() > 0)<p>${Words.size(plan.bytes())} come back. Nothing is downloaded or copied. What is newer is set aside for a week at least.</p>
@elseif(job.state() == WorkState.READY && plan.gone() == 0)<p>No object differs from what it was then.</p>@endif
@if(job.warning() != null)<p class="notice warn">${job.warning()}</p>@endif
@if(job.byVersions())<p class="notice warn">No history reaches that far, so this uses the bucket's versions. It cannot see versions that were permanently deleted, or changes of tags; an even older version may then become current.</p>@endif
@endif
</section>
@if(!over && visit.hasRole("operator"))
<div class="deeds" hx-target="#answer">
@if(!busy && (plan.changes() > 0 || job.deletedBucket()))<button class="main" hx-post="${self}/start">${job.state() == WorkState.PAUSED ? "Resume" : "Roll back " + Words.count(plan.changes(), "key")}</button>@endif
<button hx-post="${self}/cancel">${job.undo() == null ? "Discard the plan" : "Stop"}</button>
</div>
@endif
</div>
<div class="answer" id="answer" aria-live="polite"></div>
`)
