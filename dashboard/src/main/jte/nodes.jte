@import io.spillway.admin.UpgradeAnswer
@import io.spillway.dashboard.NodePages.Nodes
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Nodes nodes
@template.layout(visit = visit, title = "Nodes", command = "spillway services", content = @`
<div id="now" hx-get="/nodes?refresh" hx-trigger="news, every 5s" hx-select="#now" hx-swap="outerHTML">
<h1>${nodes.headline()}</h1>
<p>${nodes.outlook()}</p>
@if(nodes.redundancy().isPresent())
<p>${String.join(" ", nodes.redundancy().get().summary())}</p>
@endif
@for(var single : nodes.single().stream().toList())
<p>${single}</p>
@endfor
@if(nodes.upgrade().state() != UpgradeAnswer.State.FINISHED)
<section>
<h2>The upgrade is not finished</h2>
<p>The appliance writes format level ${Integer.toString(nodes.upgrade().level())}. ${nodes.upgrade().advice()}</p>
@if(nodes.upgrade().state() == UpgradeAnswer.State.READY)
<form hx-post="/nodes/upgrade" hx-confirm="Finish the upgrade? Earlier releases can then neither open the data nor restore new backups." hx-target="#answer">@template.part.deed(visit = visit, needs = "operator", label = "Finish the upgrade")</form>
@endif
</section>
@endif
<p class="muted">Scores go from 0 to 100. At 0, a node or volume gets no new data.</p>
@for(var node : nodes.services().nodes())
<section>
<div class="title"><h2>${nodes.address(node).isEmpty() ? "This node" : nodes.address(node)}</h2><p class="key">${node.node()}</p></div>
<p>Status: ${nodes.role(node)}. Write score ${Integer.toString(node.writing())}, read score ${Integer.toString(node.reading())}.@if(!node.location().isEmpty()) Location: ${node.location()}.@endif</p>
@if(nodes.services().nodes().size() > 1)
<div class="deeds">
@if(node.mark() != null)
<form hx-post="/nodes/${node.node()}/unlocked" hx-target="#answer">@template.part.deed(visit = visit, needs = "operator", label = "Return to service")</form>
@else
<form hx-post="/nodes/${node.node()}/locked" hx-target="#answer">@template.part.deed(visit = visit, needs = "operator", label = "Lock for maintenance")</form>
<form hx-post="/nodes/${node.node()}/draining" hx-target="#answer">@template.part.deed(visit = visit, needs = "operator", label = "Drain")</form>
@endif
</div>
@endif
<table class="stack">
<thead><tr><th scope="col">Volume</th><th scope="col" class="n">Write score</th><th scope="col" class="n">Read score</th><th scope="col">Why</th><th scope="col" class="n">Free</th><th scope="col" class="n">Chunks</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var volume : nodes.volumes(node))
<tr><td class="key">${volume.folder()}<br><small>${volume.volume()}</small>@if(!volume.slots().isEmpty())<br><small>${String.join(", ", volume.slots())}</small>@endif</td><td class="n" data-name="Write score">${Integer.toString(volume.writing())}</td><td class="n" data-name="Read score">${Integer.toString(volume.reading())}</td><td data-name="Why">${Words.sentence(volume.why())}</td><td class="n" data-name="Free">${Words.size(volume.freeBytes())}</td><td class="n" data-name="Chunks">${volume.copies() == null ? "not counted" : Words.count(volume.copies())}</td><td>@if(visit.may("operator") && nodes.services().volumes().size() > 1)<button class="quiet" hx-post="/nodes/${volume.volume()}/${volume.mark() != null ? "unlocked" : "draining"}" hx-target="#answer">${volume.mark() != null ? "Return to service" : "Drain"}<span class="unseen"> ${volume.volume()}</span></button>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
@endfor
<section>
<h2>Jobs</h2>
<p>“Repair” rebuilds missing replicas and fragments, and moves misplaced ones. “Verify” scrubs every chunk, by default monthly, and replaces damaged ones. “Balance” fills new disks and nodes.</p>
<table class="stack">
<thead><tr><th scope="col">Job</th><th scope="col">Node</th><th scope="col">State</th><th scope="col">So far</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var job : nodes.jobs())
@for(var run : job.runs())
<tr><td>${job.job()}</td><td class="key" data-name="Node">${run.node()}</td><td data-name="State">@if(run.ended() != null)done at @template.part.time(at = run.ended())@else${job.paused() ? "paused" : "runs"}@endif</td><td data-name="So far">${nodes.result(job, run)}</td><td></td></tr>
@endfor
<tr><td>${job.job()}</td><td data-name="Node">all</td><td data-name="State">${job.paused() ? "paused" : "in service"}</td><td></td><td>@if(visit.may("operator"))<button class="quiet" hx-post="/nodes/jobs/${job.job()}/${job.paused() ? "resume" : "pause"}" hx-target="#answer">${job.paused() ? "Resume" : "Pause"}<span class="unseen"> ${job.job()}</span></button>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
<section>
<h2>Add a node</h2>
<p>On this one:</p>
<pre class="command" tabindex="0">spillway cluster invite</pre>
<p>It prints the command for the other machine. Three nodes tolerate the failure of one.</p>
</section>
</div>
<div class="answer" id="answer" aria-live="polite"></div>
`)
