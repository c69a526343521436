@import io.spillway.admin.UpgradeAnswer
@import io.spillway.dashboard.cluster.NodePages.Nodes
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Nodes nodes
@template.layout(visit = visit, title = "Cluster", command = "spillway node list", content = @`
<div class="title"><h1>Cluster</h1><div class="deeds"><a href="/nodes/salvage">Salvage a lost bucket</a><button class="main" data-dialog="add">Add node</button></div></div>
<div class="answer" id="answer" aria-live="polite"></div>
<div id="now" hx-get="/nodes?refresh" hx-trigger="news, every 5s" hx-select="#now" hx-swap="outerHTML" hx-disinherit="*">
<p class="${nodes.online() < nodes.services().nodes().size() || nodes.services().writeTolerance() < 0 ? "notice bad" : "muted"}">${Words.count(nodes.online(), "node")} online. ${nodes.outlook()}</p>
@for(var single : nodes.single().stream().toList())
<p class="notice warn">${single}</p>
@endfor
<dl class="stats">
<div><dt>Nodes online</dt><dd>${nodes.online()} of ${nodes.services().nodes().size()}</dd></div>
<div><dt>Disks accepting writes</dt><dd>${nodes.services().volumes().stream().filter(disk -> disk.writing() > 0).count()} of ${nodes.services().volumes().size()}</dd></div>
@for(var redundancy : nodes.redundancy().stream().toList())
<div><dt>Fault tolerance</dt><dd>${Words.count(redundancy.volumes(), "disk")}</dd><dd class="muted">or ${Words.count(redundancy.nodes(), "node")}</dd></div>
<div><dt>Degraded chunks</dt><dd>${Words.count(redundancy.degraded())}</dd><dd class="muted">${Words.count(redundancy.misplaced())} misplaced</dd></div>
<div><dt>Storage overhead</dt><dd>${String.format(java.util.Locale.ROOT, "%.2fx", (double) redundancy.storedBytes() / redundancy.objectBytes())}</dd></div>
@endfor
</dl>
@if(nodes.upgrade().state() != UpgradeAnswer.State.FINISHED)
<section>
<h2>The upgrade is not finished</h2>
<p>The appliance writes format level ${Integer.toString(nodes.upgrade().level())}. ${nodes.upgrade().advice()}</p>
@if(nodes.upgrade().state() == UpgradeAnswer.State.READY)
<form hx-post="/nodes/upgrade" hx-confirm="Finish the upgrade? Earlier releases can then neither open the data nor restore new backups." hx-target="#answer">@template.part.deed(visit = visit, needs = "operator", label = "Finish the upgrade")</form>
@endif
</section>
@endif
<div class="cards node-map">
@for(var node : nodes.services().nodes())
@template.cluster.node(visit = visit, nodes = nodes, node = node)
@endfor
</div>
<p><small>Scores go from 0 to 100. At a write score of 0, a node or disk gets no new data.</small></p>
@for(var groups : nodes.groups().stream().toList())
@template.cluster.groups(visit = visit, groups = groups)
@endfor
<section>
<div class="title"><h2>Background jobs</h2><p>Repair rebuilds missing chunks, verify scrubs them, balance fills new disks</p></div>
!{var repair = nodes.cluster().repair();}
@if(repair != null && repair.examined() > 0)
!{long intact = Math.max(0, repair.examined() - repair.waiting() - repair.lost());}
<p>${Words.count(intact)} of ${Words.count(repair.examined(), "chunk")} needed no further repair in the last pass.</p>
<progress class="${intact < repair.examined() ? "warn" : "good"}" max="${repair.examined()}" value="${intact}" aria-label="Repair progress"></progress>
@endif
<table class="stack" data-plain>
<thead><tr><th scope="col">Job</th><th scope="col">State</th><th scope="col">Progress by node</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var job : nodes.jobs())
<tr><td>${Words.capitalize(job.job())}</td><td data-name="State"><span class="badge ${job.paused() ? "warn" : ""}">${job.paused() ? "Paused" : job.runs().stream().anyMatch(run -> run.ended() == null) ? "Running" : "Idle"}</span></td>
<td data-name="Progress">@for(var run : job.runs())<div><code>${run.node().split("-")[0]}</code> ${nodes.describeJobResult(job, run)}@if(run.ended() != null) <small>finished @template.part.time(at = run.ended())</small>@endif</div>@else<span class="muted">Not run yet</span>@endfor</td>
<td class="n">@if(visit.hasRole("operator"))<button class="quiet" hx-post="/nodes/jobs/${job.job()}/${job.paused() ? "resume" : "pause"}" hx-target="#answer">${job.paused() ? "Resume" : "Pause"}<span class="unseen"> ${job.job()}</span></button>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
</div>
@if(nodes.groups().isPresent())
@template.part.operatorDialog(visit = visit, id = "move", title = "Move a bucket", action = "/nodes/move", label = "Move", content = @`
<p>Only the bucket's metadata moves. Clients keep writing, with a pause of up to two seconds.</p>
<label>Bucket <input name="bucket" required></label>
<label>To group <input name="group" type="number" min="0" required></label>
`)
@endif
@template.part.operatorDialog(visit = visit, id = "add", title = "Add a node", action = "/nodes/invite", label = "Create invitation", content = @`
<p>The new node receives the metadata and the master key, then its share of the data. Clients can keep writing.</p>
@if(nodes.services().nodes().size() == 1)
<p class="notice warn">With two nodes, reads and writes stop while either is down. Add a third soon.</p>
@endif
<label class="full" hidden="${!nodes.cluster().nodes().isEmpty()}">Cluster address of this node <input name="address" placeholder="10.0.0.1:9322"><small>Other nodes connect to this port and the next. Leave it empty for the default.</small></label>
`)
`)
