@import io.spillway.dashboard.Visit
@param Visit visit
<ul>
<li><a href="/" aria-current="${visit.isIn("/") ? "page" : null}">Overview</a></li>
<li><a href="/objects" aria-current="${visit.isIn("/objects") ? "page" : null}">Objects</a></li>
<li><a href="/usage" aria-current="${visit.isIn("/usage") ? "page" : null}">Usage</a></li>
<li><a href="/policies" aria-current="${visit.isIn("/policies") || visit.isIn("/editor") ? "page" : null}">Policies</a></li>
<li><a href="/targets" aria-current="${visit.isIn("/targets") ? "page" : null}">Targets</a></li>
<li><a href="/sites" aria-current="${visit.isIn("/sites") ? "page" : null}">Sites</a></li>
<li><a href="/nodes" aria-current="${visit.isIn("/nodes") ? "page" : null}">Nodes</a></li>
<li><a href="/transfers" aria-current="${visit.isIn("/transfers") ? "page" : null}">Import</a></li>
<li><a href="/work" aria-current="${visit.isIn("/work") ? "page" : null}">Work</a></li>
<li><a href="/settings" aria-current="${visit.isIn("/settings") ? "page" : null}">Settings</a></li>
</ul>
