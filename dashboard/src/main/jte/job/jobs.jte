@import io.spillway.admin.WorkState
@import io.spillway.admin.AdminClient
@import io.spillway.admin.BackgroundJobAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param BackgroundJobAnswer[] jobs
@template.layout(visit = visit, title = "Jobs", command = "spillway job list", content = @`
<h1>Jobs</h1>
<div class="answer" id="answer" aria-live="polite"></div>
<section id="now" hx-get="/jobs?refresh" hx-trigger="news, every 5s" hx-select="#now" hx-swap="outerHTML" hx-disinherit="*">
<table class="stack deliveries" data-plain>
<thead><tr><th scope="col">Job</th><th scope="col">State</th><th scope="col">Progress</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var job : jobs)
!{var path = "/jobs/" + AdminClient.encode(job.id());}
<tr><td class="key"><strong>${Words.capitalize(job.kind().equals("upkeep") ? job.id() : job.kind())}</strong> ${job.title()}<br><small>@if(job.kind().equals("import") || job.kind().equals("offload") || job.kind().equals("export") || job.kind().equals("put-back"))<a href="/transfers/${job.id()}">${job.id()}</a>
@elseif(job.kind().equals("survey") && visit.hasRole("operator"))<a href="/offload/surveys/${job.id()}">${job.id()}</a>
@elseif(job.kind().equals("free-source") && visit.hasRole("operator"))<a href="/offload/free-jobs/${job.id()}">${job.id()}</a>
@else${job.id()}@endif</small></td>
<td data-name="State"><span class="${job.state() == WorkState.FAILED || job.failures() > 0 || (job.state() == WorkState.DONE && !job.verdict().holds()) ? "badge bad" : job.state() == WorkState.DONE ? "badge good" : "badge"}">${Words.capitalize(job.outcome())}</span>@if(job.begun() != null)<br><small>begun @template.part.time(at = job.begun())</small>@endif</td>
<td class="key" data-name="Progress">${job.progress()}
@if(!job.ended() && job.total() != null)<div><progress value="${job.done()}" max="${Math.max(1, job.total())}" aria-label="${job.title()}"></progress></div>@endif
@for(var one : job.transfers())<div><small>${job.state() == WorkState.RUNNING && (one.running() || one.waiting()) ? one.progress() : one.summary()}</small></div>@endfor
@if(job.rateLimit() > 0)<div><small>limited to ${Words.size(job.rateLimit())}/s</small></div>@endif
@if(job.problem() != null)<div><small class="alarm">${job.problem()}</small></div>@endif
@for(var finding : job.findings().stream().limit(5).toList())<div><small>${finding}</small></div>@endfor
</td>
<td class="n">@if(visit.hasRole(job.kind().equals("recall") ? "author" : "operator"))
@if(job.actions().contains("pause"))<button hx-post="${path}/pause" hx-target="#answer">Pause<span class="unseen"> ${job.id()}</span></button>@endif
@if(job.state() == WorkState.PAUSED)<button hx-post="${path}/resume" hx-target="#answer">Resume<span class="unseen"> ${job.id()}</span></button>@endif
@if(job.actions().contains("cancel") && !job.ended())<button class="danger" hx-post="${path}/cancel" hx-target="#answer" hx-confirm="Cancel this ${job.kind()}? ${job.describeCancellation()}">Cancel<span class="unseen"> ${job.id()}</span></button>@endif
@endif</td></tr>
@endfor
</tbody>
</table>
</section>
`)
