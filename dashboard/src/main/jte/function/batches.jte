@import io.spillway.admin.WorkState
@import io.spillway.admin.FunctionBatchAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import java.util.List
@param Visit visit
@param String path
@param List<FunctionBatchAnswer> batches
<div id="batch-list">
@if(batches.stream().anyMatch(batch -> batch.state() == WorkState.COUNTING || batch.state() == WorkState.RUNNING))
<div hx-get="${path}/batches" hx-trigger="every 2s" hx-target="#batch-list" hx-swap="outerHTML"></div>
@endif
@if(batches.isEmpty())
<p class="muted">A batch runs the function on existing objects, in idle time. You see its cost before it starts.</p>
@else
<table data-plain>
<thead><tr><th scope="col" class="wide">Created</th><th scope="col">Objects and cost</th><th scope="col">State</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var batch : batches)
<tr><td class="wide">@template.part.time(at = batch.created())</td>
<td class="key">${batch.bucket()}/${batch.prefix()} ${batch.filter()}
@if(batch.state() != WorkState.COUNTING)
<br><small>${Words.count(batch.objects(), "object")}, ${Words.size(batch.bytes())}${batch.targets().isEmpty() ? ", all local" : ""}</small>
@endif
@for(var reads : batch.targets())
<br><small>Reading ${Words.size(reads.bytes())} from ${reads.target()}: ${reads.cost() == null ? "no known price" : Words.money(reads.cost(), reads.currency(), reads.complete())}${reads.archived() ? ". Archived: recall them first" : ""}</small>
@endfor
</td>
<td><span class="badge ${batch.failed() > 0 ? "bad" : batch.state() == WorkState.DONE ? "good" : ""}">${Words.capitalize(batch.state().label())}</span>@if(batch.succeeded() + batch.failed() > 0)<br><small>${Words.count(batch.succeeded())} succeeded, ${Words.count(batch.failed())} failed</small>@endif</td>
<td class="n">@if(visit.hasRole("operator") && !batch.state().isOver())
@if(batch.state() == WorkState.READY)<button class="main" hx-post="${path}/batches/${batch.batch()}/start" hx-target="next .answer">Start</button>@endif
<button hx-post="${path}/batches/${batch.batch()}/cancel" hx-target="next .answer">Cancel</button>
@endif</td></tr>
@endfor
</tbody>
</table>
@endif
</div>
