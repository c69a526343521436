@import io.spillway.admin.ServicesAnswer.NodeService
@import io.spillway.admin.ServicesAnswer.ServiceMark
@import io.spillway.dashboard.cluster.NodePages.Nodes
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Nodes nodes
@param NodeService node
<section class="node ${nodes.isOnline(node) ? "" : "offline"}">
<div class="title"><h2>@template.part.icon(name = "node") ${nodes.address(node)}</h2><div>
@if(nodes.isLeader(node))<span class="badge">Leader</span>@endif
@if(!nodes.isOnline(node))<span class="badge bad">Offline</span>@elseif(node.mark() != null)<span class="badge warn">${Words.capitalize(node.mark().toString())}</span>@else<span class="badge good">Online</span>@endif
</div></div>
<p><small>${node.node()} ${node.location()}<br>Write ${node.writing()} · Read ${node.reading()} · ${Words.capitalize(node.why())}</small></p>
<div class="disks">
@for(var disk : nodes.volumes(node))
<div class="disk">
<div class="key"><strong title="${disk.volume()}">${disk.folder().isEmpty() ? disk.volume() : disk.folder()}</strong> @for(var slot : disk.slots())<span class="badge">${slot}</span> @endfor</div>
@if(disk.capacityBytes() > 0)
<progress class="${disk.writing() == 0 ? "warn" : ""}" max="${disk.capacityBytes()}" value="${disk.capacityBytes() - disk.freeBytes()}" aria-label="Space used"></progress>
<div>${Words.size(disk.freeBytes())} free of ${Words.size(disk.capacityBytes())}@if(disk.copies() != null) · ${Words.count(disk.copies(), "chunk")}@endif</div>
@endif
<small>Write ${disk.writing()} · Read ${disk.reading()} · ${Words.capitalize(disk.why())}</small>
@if(visit.hasRole("operator") && nodes.services().volumes().size() > 1)
<div class="deeds" hx-target="#answer">
@if(disk.mark() != null)
<button class="quiet" hx-post="/nodes/${disk.volume()}/unlocked">Return disk to service</button>
@else
<button class="quiet" hx-post="/nodes/${disk.volume()}/draining" hx-confirm="Drain ${disk.folder()}? It gets no new data, and its chunks move to other disks. ${nodes.services().describeWritesWithout(disk.volume())} You can undo this.">Drain disk</button>
@endif
<%-- The lock of a node also sets the scores of its intact disks to 0. --%>
@if(disk.reading() == 0 && disk.mark() != ServiceMark.LOST && !(node.mark() == ServiceMark.LOCKED && nodes.isOnline(node)))
<button class="quiet danger" hx-post="/nodes/${disk.volume()}/lost" hx-confirm="Declare ${disk.folder()} lost? Its chunks are rebuilt on other disks. Data stored only on it is lost.">Declare lost</button>
@endif
</div>
@endif
</div>
@endfor
</div>
@if(visit.hasRole("operator") && nodes.services().nodes().size() > 1)
<div class="deeds">
@if(node.mark() != null)
<button hx-post="/nodes/${node.node()}/unlocked" hx-target="#answer">Return to service</button>
@elseif(nodes.isOnline(node))
<button data-dialog="lock-${node.node()}">Lock…</button><button data-dialog="drain-${node.node()}">Drain…</button>
@endif
@if(!nodes.isOnline(node))<button data-dialog="replace-${node.node()}">Replace…</button>@endif
<button class="danger" data-dialog="remove-${node.node()}">Remove…</button>
</div>
@if(nodes.isOnline(node))
@template.part.operatorDialog(visit = visit, id = "lock-" + node.node(), title = "Lock " + nodes.address(node), action = "/nodes/" + node.node() + "/locked", label = "Lock for maintenance", content = @`
<p>Its data stays. Load balancers are told to avoid it, and it gives up the leadership. You can undo this.</p>
                <p class="${nodes.services().writeTolerance(node.node()) < 0 ? "notice bad" : null}">${nodes.services().describeWritesWithout(node.node())}</p>
`)
@template.part.operatorDialog(visit = visit, id = "drain-" + node.node(), title = "Drain " + nodes.address(node), action = "/nodes/" + node.node() + "/draining", label = "Drain node", content = @`
<p>It gets no new data, and its chunks move to other nodes as their number and free space allow. It stays in the quorum. You can undo this.</p>
                <p class="${nodes.services().writeTolerance(node.node()) < 0 ? "notice bad" : null}">${nodes.services().describeWritesWithout(node.node())}</p>
`)
@template.part.operatorDialog(visit = visit, id = "remove-" + node.node(), title = "Remove " + nodes.address(node), action = "/nodes/" + node.node() + "/decommissioned", label = "Drain and remove", look = "main danger", content = @`
<p>It leaves the cluster once its chunks have moved to other nodes. No data is lost.</p>
<p class="notice warn">${nodes.describeRemovalEffect(node)}</p>
`)
@else
@template.part.operatorDialog(visit = visit, id = "replace-" + node.node(), title = "Replace " + nodes.address(node), action = "/nodes/invite", label = "Invite replacement", content = @`
<input type="hidden" name="replaces" value="${node.node()}">
<p>When the new node joins, this one is removed permanently, and its chunks are rebuilt from other nodes.</p>
<p class="notice warn">Objects stored only on it are lost, unless the new node gets its disks.</p>
`)
@template.part.operatorDialog(visit = visit, id = "remove-" + node.node(), title = "Remove " + nodes.address(node), action = "/nodes/remove", label = "Remove permanently", look = "main danger", content = @`
<input type="hidden" name="node" value="${node.node()}">
<p>It is offline, so it cannot be drained: objects stored only on it are lost. This cannot be undone.</p>
<p class="notice warn">${nodes.describeRemovalEffect(node)}</p>
`)
@endif
@endif
</section>
