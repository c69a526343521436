@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param OffloadView view
<p>See how much of a share is cold, and what it would cost at AWS, Azure and B2. A survey reads only metadata.</p>
<form class="fields setup" method="post" hx-post="/offload/surveys" hx-target="#answer">
@template.offload.folder(view = view, name = "folder")
<label>Upload speed per second <input name="speed" autocomplete="off" placeholder="100MB"></label>
@if(!view.targets().isEmpty())
<label>Target of the suggested policies <select name="target">
@for(var target : view.targets())<option>${target}</option>@endfor
</select></label>
@endif
<label class="check"><input type="checkbox" name="ignoreAccessTimes" value="yes"> Ignore access times</label>
@if(view.saving().currency().equals("USD"))<input type="hidden" name="localCost" value="${view.localCost()}">@endif
<div>@template.part.deed(visit = visit, needs = "operator", label = "Survey the share", look = "main")</div>
</form>
<div class="answer" id="answer" aria-live="polite"></div>
@if(!view.surveys().isEmpty())
<section><h2>Surveys</h2>
<table>
<thead><tr><th scope="col">Share</th><th scope="col" class="wide">Started</th><th scope="col">State</th>
<th scope="col" class="n">Would free</th></tr></thead>
<tbody>
@for(var job : view.surveys())
<tr><td class="key"><a href="/offload/surveys/${job.id()}">${job.folder()}</a></td>
<td class="wide">@template.part.time(at = job.begun())</td>
<td>@template.offload.state(state = job.state().label(), problems = job.result() == null ? 0 : job.result().unreadable())</td>
<td class="n">${job.result() == null ? "" : Words.size(job.result().suggestedScenario().freedBytes())}</td></tr>
@endfor
</tbody>
</table></section>
@endif
