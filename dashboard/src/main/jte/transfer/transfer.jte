@import io.spillway.admin.WorkState
@import java.time.Duration
@import io.spillway.dashboard.transfer.TransferPages
@import io.spillway.dashboard.Remedies
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.PastFolder
@param Visit visit
@param TransferPages.Shown shown
!{var job = shown.job(); var plan = job.plan(); var busy = TransferPages.Shown.isBusy(job);}
@template.layout(visit = visit, title = Words.capitalize(job.kind()), command = "spillway job show " + job.transfer(), content = @`
<div id="now" hx-get="/transfers/${job.transfer()}?refresh" hx-trigger="every ${busy ? "1s" : "5s"}" hx-select="#now" hx-swap="outerHTML">
@if(job.selection() == null)
<p class="path"><a href="/transfers">Import and export</a> /</p>
@else
<p class="path"><a href="/offload?step=offload">Offload</a> /</p>
@endif
<h1>${Words.capitalize(job.kind())}</h1>
<p class="key">@template.transfer.state(job = job) From <code>${job.source()}</code>@if(job.asOf() != null) as of ${PastFolder.formatExactTime(job.asOf())}@endif to <code>${job.destination()}</code></p>
@if(job.problem() != null)
<p class="notice bad">${Remedies.forPage(Words.capitalize(job.problem()))}.</p>
@endif
@if(job.state() == WorkState.RUNNING || job.state() == WorkState.PAUSED)
<p><progress value="${job.progress().done().bytes()}" max="${Math.max(1, plan.bytes())}" aria-label="Bytes done"></progress> ${Words.count(job.progress().done().objects())} of ${Words.count(plan.objects(), "object")}; @if(job.report() != null)comparing the copy with its source.@elseif(busy && shown.activity().filter(one -> one.running()).isPresent())${shown.activity().get().progress()}.@else about ${Words.duration(Duration.ofSeconds(job.progress().secondsLeft()))} left.@endif</p>
@endif
@if(job.state() == WorkState.READY)
@if(plan.locks() != null && !plan.warnings().contains(plan.locks()))<p class="notice warn">${Remedies.forPage(plan.locks())}</p>@endif
@for(var warning : plan.warnings())
<p class="notice warn">${Remedies.forPage(warning)}</p>
@endfor
@endif
@if(visit.hasRole("operator") && !job.isOver())
<div class="deeds">
@if(job.state() == WorkState.RUNNING)
<button hx-post="/transfers/${job.transfer()}/pause" hx-target="#answer">Pause</button>
@elseif(!busy)
<button class="main" hx-post="/transfers/${job.transfer()}/resume" hx-target="#answer" hx-confirm="${job.state() == WorkState.READY && plan.locks() != null ? Remedies.forPage(plan.locks()) + " Start the import?" : null}">${job.state() == WorkState.READY ? "Start" : "Resume"}</button>
@endif
<button class="danger" hx-post="/transfers/${job.transfer()}/cancel" hx-target="#answer" hx-confirm="${job.state() == WorkState.READY ? "Discard this plan?" : "Cancel this transfer? What it has copied stays, and it cannot be resumed."}">Cancel</button>
</div>
@endif
@if(job.report() != null && job.state() == WorkState.DONE)
<section>
<h2>Report</h2>
@template.part.assessment(assessment = job.assessment(), acceptPath = visit.hasRole("operator") ? "/transfers/" + job.transfer() + "/accept" : "")
<dl class="facts">
<div><dt>Copied</dt><dd>${job.progress().copied().toString()}</dd></div>
@if(shown.activity().isPresent())<div><dt>Speed</dt><dd>${shown.activity().get().summary()}</dd></div>@endif
<div><dt>Identical</dt><dd>${job.report().identical().toString()}</dd></div>
<div><dt>Different</dt><dd>${job.report().different().toString()}</dd></div>
@if(job.kind().equals("import"))
<div><dt>Expired by a rule</dt><dd>${job.report().expired().toString()}</dd></div>
<div><dt>Only in the bucket</dt><dd>${job.report().extra().toString()}</dd></div>
@endif
</dl>
@if(job.kind().equals("import"))
<div class="deeds"><a class="button main" href="/policies">Choose a policy</a><a class="button" href="/insights">Show insights</a></div>
@elseif(job.selection() != null && job.selection().due().objects() > 0)
<div class="deeds"><a class="button main" href="/offload?step=free">Next: free the source</a></div>
@endif
</section>
@endif
<section>
<h2>Plan</h2>
<dl class="facts">
@if(job.selection() != null)
<div><dt>Due</dt><dd id="due">${job.selection().due().toString()}, by policy ${job.selection().policy()}</dd></div>
<div><dt>Not due</dt><dd>${job.selection().notDue().toString()}</dd></div>
@endif
<div><dt>New</dt><dd>${plan.added().toString()}</dd></div>
<div><dt>Changed</dt><dd>${plan.changed().toString()}</dd></div>
<div><dt>Unchanged</dt><dd>${plan.unchanged().toString()}</dd></div>
<div><dt>Time</dt><dd>about ${Words.duration(Duration.ofSeconds(plan.seconds()))}, ${plan.assumption()}</dd></div>
@for(var rule : plan.rules())
<div><dt>${job.selection() == null ? "At the next policy run" : "Destination"}</dt><dd>Rule ${rule.policy()}/${rule.rule()} ${rule.action()}s ${Words.count(rule.objects(), "object")} (${Words.size(rule.bytes())})${rule.target() == null ? "" : " to " + rule.target()}</dd></div>
@endfor
</dl>
@for(var note : plan.notes())
@if(job.state() != WorkState.READY || !note.equals(plan.locks()))<p>${Remedies.forPage(note)}</p>@endif
@endfor
</section>
@if(!job.findings().isEmpty())
<section>
<h2>Findings</h2>
@for(var count : job.findings())
!{var names = shown.of(count);}
@if(names.isEmpty())
<p class="${count.problem() ? "alarm" : null}">${Remedies.forPage(Words.capitalize(count.outcome()))} (${Words.count(count.count())})</p>
@else
<details><summary class="${count.problem() ? "alarm" : null}">${Remedies.forPage(Words.capitalize(count.outcome()))} (${names.size() < count.count() ? "the first " + names.size() + " of " : ""}${Words.count(count.count())})</summary>
<ul>
@for(var finding : names)
<li class="key"><code>${finding.name()}</code> ${Remedies.forPage(finding.detail())}</li>
@endfor
</ul>
</details>
@endif
@endfor
</section>
@endif
@if(visit.hasRole("operator") && !job.isOver())
<form id="rate" hx-preserve class="fields card" hx-post="/transfers/${job.transfer()}/rate" hx-target="#answer">
<label>Rate limit per second <input name="rate" autocomplete="off" value="${job.rate() == 0 ? "" : job.rate() + "B"}" placeholder="none, or 50MB"></label>
<div><button>Set limit</button></div>
</form>
@endif
</div>
<div class="answer" id="answer" aria-live="polite"></div>
`)
