@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param OffloadView view
<p>Remove the offloaded files from the share. Each file is compared with its copy in the target, waits in a quarantine
on the share, and is checked again before it is deleted. You review a plan first. The job also tests that the
bucket can be restored. Allow it to change the share: run <code>spillway node folder add --free DIR</code> on each node.</p>
<form class="fields setup" method="post" hx-post="/offload/free-jobs" hx-target="#answer">
@template.offload.share(view = view)
<label class="full">Receipt of a rehearsal <input name="rehearsal" autocomplete="off">
<small>This is optional. The receipt of a rehearsed restore replaces the recovery test; <code>spillway backup restore --help</code> shows how to get one.</small></label>
<label>Grace period <input name="grace" autocomplete="off" placeholder="7d"></label>
<label>Idle time <input name="idle" autocomplete="off" placeholder="30d">
<small>Files stay that arrived, or were read after their copy, more recently. 0s frees them too.</small></label>
<label>Exclude <input name="exclude" autocomplete="off" placeholder="such as *.pst, /legal" value="${String.join(", ", view.shares().getFirst().exclude())}"></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Find files that are safe to remove", look = "main")</div>
</form>
<div class="answer" id="answer" aria-live="polite"></div>
@if(!view.freeJobs().isEmpty())
<section><h2>Jobs</h2>
<table>
<thead><tr><th scope="col">Share</th><th scope="col" class="wide">Created</th><th scope="col">State</th>
<th scope="col" class="n">Deleted</th></tr></thead>
<tbody>
@for(var job : view.freeJobs())
<tr><td class="key">
@if(visit.hasRole("operator"))<a href="/offload/free-jobs/${job.id()}">${job.folder()}</a>@else${job.folder()}@endif</td>
<td class="wide">@template.part.time(at = job.begun())</td>
<td>@template.offload.state(state = OffloadView.isInGracePeriod(job) ? "in quarantine" : job.state().label(),
problems = job.problems())</td>
<td class="n">${Words.size(job.deleted().bytes())}</td></tr>
@endfor
</tbody>
</table></section>
@endif
