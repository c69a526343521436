@import io.spillway.admin.WorkState
@import io.spillway.admin.ActivityAnswer
@import io.spillway.admin.AdminClient
@import io.spillway.admin.SurveyAnswer.SurveyJobAnswer
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param SurveyJobAnswer job
!{var survey = job.result(); var command = "spillway policy survey " + Shell.quote(job.folder()) + " --html survey.html";}
@template.layout(visit = visit, title = "Survey", command = command, content = @`
<div id="survey">
<p class="path"><a href="/offload">Offload</a> /</p>
<h1>Survey of ${job.folder()}</h1>
@if(job.problem() != null)<p class="notice bad">${Words.capitalize(job.problem())}</p>@endif
@if(job.state() == WorkState.RUNNING)
<p role="status" hx-get="/offload/surveys/${job.id()}?refresh" hx-trigger="every 1s" hx-select="#survey"
hx-target="#survey" hx-swap="outerHTML">Surveying: ${Words.count(job.files(), "file")} so far.</p>
<p>You can leave this page, or cancel the survey under <a href="/jobs">Jobs</a>.</p>
@elseif(survey == null)
<p>@template.offload.state(state = job.state().label(), problems = 0)</p>
@else
<p class="muted">${Words.size(survey.bytes())} in ${Words.count(survey.files(), "file")},
${Words.size(survey.usedBytes())} on disk, as of ${Words.formatTime(survey.asOf())}.</p>
@for(var warning : survey.warnings())<p class="notice warn">${warning}</p>@endfor
<div class="cards">
@for(var scenario : survey.scenarios())
!{var suggested = scenario.equals(survey.suggestedScenario());}
<section>
<h2>${Words.capitalize(scenario.name())} @if(suggested)<span class="badge good">Suggested</span>@endif</h2>
<p><b>Frees ${Words.size(scenario.freedBytes())}</b> in ${Words.count(scenario.files(), "file")}.<br>
The upload takes about ${ActivityAnswer.time(scenario.uploadSeconds())}.</p>
@for(var quote : scenario.quotes())
<p><small class="key">${quote.location()}</small><br>
${Words.capitalize(Words.money(quote.firstYear(), quote.currency(), quote.complete()))} in the first year,
${Words.money(quote.recall(), quote.currency(), quote.complete())} to get all back.
@if(quote.saving() != null)
<b>${quote.saving() < 0 ? "Loses" : "Saves"} ${Words.money(Math.abs(quote.saving()), quote.currency(), true)}.</b>
@endif</p>
@endfor
<a class="button ${suggested ? "main" : ""}"
href="/editor?survey=${job.id()}&amp;scenario=${AdminClient.encode(scenario.name())}">Use this policy</a>
</section>
@endfor
</div>
<div class="histograms">
@for(var chart : survey.breakdowns().entrySet())
<section class="histogram">
<div class="title"><h2>${chart.getKey()}</h2><p>Blue is cold: ${survey.suggestedScenario().name()}</p></div>
<div class="histogram-head" aria-hidden="true"><small class="n">Size</small><small class="n">Cold</small></div>
@for(var group : chart.getValue())
<div class="histogram-row"><span class="key">${group.name()}</span>
<span class="histogram-bar"><svg aria-hidden="true">
<rect class="place-0" height="100%" width="${OffloadView.barWidth(group.bytes(), chart.getValue())}"></rect>
<rect class="place-1" height="100%" width="${OffloadView.barWidth(group.coldBytes(), chart.getValue())}"></rect>
</svg></span>
<b class="n">${Words.size(group.bytes())}</b>
<span class="n">${Words.size(group.coldBytes())}<span class="unseen"> cold</span></span></div>
@endfor
</section>
@endfor
</div>
<section><h2>Basis</h2>@for(var note : survey.notes())<p>${note}</p>@endfor</section>
@endif
</div>
`)
