@import io.spillway.admin.GroupsAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param GroupsAnswer groups
<section>
<div class="title"><h2>Metadata groups</h2>
@if(visit.hasRole("operator"))
<div class="deeds"><button data-dialog="move">Move a bucket</button><button hx-post="/nodes/rebalance" hx-confirm="Move buckets out of the root group, and balance the other groups? Each bucket pauses for up to two seconds." hx-target="#answer">Rebalance</button></div>
@endif
</div>
@if(groups.pendingMoves() > 0)
<p class="notice">${Words.count(groups.pendingMoves(), "bucket")} waiting to move.</p>
@endif
@for(var move : groups.moves().stream().filter(each -> each.problem() != null).toList())
<p class="notice warn">The move of <code>${move.bucket()}</code> is being retried: ${move.problem()}</p>
@endfor
<table class="stack" data-plain>
<thead><tr><th scope="col">Group</th><th scope="col">State</th><th scope="col" class="n">Buckets</th><th scope="col" class="n">Objects</th><th scope="col">Members</th></tr></thead>
<tbody>
@for(var group : groups.groups())
<tr><td>${group.group() == 0 ? "Root" : "Group " + group.group()}</td>
<td data-name="State"><span class="badge ${group.state() == GroupsAnswer.GroupState.HEALTHY ? "good" : group.state() == GroupsAnswer.GroupState.UNAVAILABLE ? "bad" : "warn"}">${Words.capitalize(group.state().toString())}</span></td>
<td data-name="Buckets" class="n">${Words.count(group.buckets())}</td><td data-name="Objects" class="n">${Words.count(group.objects())}</td>
<td data-name="Members">@for(var member : group.members())<div><code>${member.address()}</code> <small>${member.state().toString()}</small></div>@endfor</td></tr>
@endfor
</tbody>
</table>
</section>
