@import io.spillway.admin.WorkState
@import io.spillway.admin.free.FreeJobAnswer
@import io.spillway.dashboard.Remedies
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param FreeJobAnswer job
!{var ready = job.state() == WorkState.READY; var inGrace = OffloadView.isInGracePeriod(job);}
!{var waits = inGrace && job.graceEnd() != null && job.graceEnd().isAfter(java.time.Instant.now().plusSeconds(300));}
!{var busy = !job.ended() && !ready && !waits && job.state() != WorkState.PAUSED;}
!{var doubted = job.readiness() != null && !job.readiness().holds();}
@template.layout(visit = visit, title = "Free the source", command = "spillway job show " + job.id(), content = @`
<div id="now" hx-get="/offload/free-jobs/${job.id()}?refresh" hx-trigger="every ${busy ? "1s" : "5s"}"
hx-select="#now" hx-swap="outerHTML" hx-disinherit="*">
<p class="path"><a href="/offload?step=free">Offload</a> /</p>
<h1>Free the source</h1>
<p class="key">@template.offload.state(state = inGrace ? "in quarantine" : job.state().label(), problems = job.problems())
<code>${job.folder()}</code>, offloaded to <code>${job.bucket()}/${job.prefix()}</code></p>
@if(job.problem() != null)<p class="notice bad">${Remedies.forPage(Words.capitalize(job.problem()))}.</p>@endif
@if(job.missingGrant() != null)<p class="notice warn">${Words.capitalize(job.missingGrant())}</p>@endif
@if(ready)
@for(var notice : job.notices())<p class="notice">${Remedies.forPage(notice)}</p>@endfor
@if(doubted)
@template.part.assessment(assessment = job.readiness(), acceptPath = "/offload/free-jobs/" + job.id() + "/accept", question = "Accept this loss? The files can then be removed in spite of it.")
@endif
@if(job.leftOver().files() > 0)
<p class="notice warn">Earlier jobs left ${OffloadView.describe(job.leftOver())} in the quarantine. This job puts them
back, and then checks them like all others.</p>
@endif
@endif
<dl class="facts">
<div><dt>Planned</dt><dd>${OffloadView.describe(job.planned())}</dd></div>
<div><dt>In quarantine</dt><dd>${OffloadView.describe(job.quarantined())}
@if(inGrace) until @template.part.time(at = job.graceEnd())@endif</dd></div>
<div><dt>Deleted</dt><dd id="deleted">${OffloadView.describe(job.deleted())}</dd></div>
<div><dt>Returned</dt><dd>${OffloadView.describe(job.returned())}</dd></div>
</dl>
<div class="deeds">
@if(ready && !doubted && !job.listOnly() && job.missingGrant() == null && job.planned().files() + job.leftOver().files() > 0)
!{var question = "The files leave their folders now, and are DELETED from the share after " + job.grace()
+ ". The target then has their only copy. Continue?";}
<button class="main danger" hx-post="/jobs/${job.id()}/resume" hx-target="#answer"
hx-confirm="${question}">Remove from the share</button>
@elseif(job.state() == WorkState.PAUSED)
<button hx-post="/jobs/${job.id()}/resume" hx-target="#answer">Resume</button>
@endif
@if(job.ended())
<a class="button main" href="/offload?step=put-back">See the saving</a>
@elseif(job.state() != WorkState.CANCELLING)
<button hx-post="/jobs/${job.id()}/cancel"
hx-target="#answer">${job.quarantined().files() > 0 ? "Cancel and return the files" : "Cancel"}</button>
@endif
</div>
@for(var outcome : job.outcomes())
<section>
<h2>${outcome.outcome().equals("safe") ? "Safe" : "Kept"}: ${OffloadView.describe(outcome.count())}</h2>
<p class="${outcome.problem() ? "notice bad" : null}">${Remedies.forPage(Words.capitalize(outcome.description()))}@if(ready
&& outcome.outcome().equals("safe")), if they equal their copies in the target@endif.</p>
<ul>
@for(var file : outcome.examples())<li class="key"><code>${file.name()}</code> ${file.detail()}</li>@endfor
@if(outcome.count().files() > outcome.examples().size())
<li>and ${Words.count(outcome.count().files() - outcome.examples().size())} more</li>
@endif
</ul>
</section>
@endfor
</div>
<div class="answer" id="answer" aria-live="polite"></div>
`)
