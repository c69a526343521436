@import io.spillway.admin.NamespaceAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param NamespaceAnswer[] namespaces
@template.layout(visit = visit, title = "Namespaces", command = "spillway namespace list", content = @`
<h1>Namespaces</h1>
<p>Each namespace has its own accounts, buckets, targets, policies and second site. The other pages show the selected one; disks, traffic and alerts are those of the whole cluster.</p>
@for(var one : namespaces)
<section class="thing">
<h2>${one.name()}</h2>
<dl class="facts">
<div><dt>Contents</dt><dd>${Words.size(one.bytes())} in ${Words.count(one.buckets(), "bucket")}</dd></div>
<div><dt>Region</dt><dd>${one.region()}</dd></div>
<div><dt>Domain</dt><dd>${one.domain() == null ? "none" : one.domain()}</dd></div>
<div><dt>Storage policy</dt><dd>${one.storagePolicy()}</dd></div>
<div><dt>Slots</dt><dd>${one.slots().isEmpty() ? "all" : String.join(", ", one.slots())}</dd></div>
<div><dt>Replication</dt><dd>${one.replication()}</dd></div>
</dl>
<div class="deeds">
@if(one.name().equals(visit.namespace().value()))
<strong>Selected</strong>
@else
<button hx-post="/namespaces/${one.name()}/select" hx-target="next .answer">Select ${one.name()}</button>
@if(visit.hasRole("operator") && !one.name().equals("default"))
<button class="quiet" hx-post="/namespaces/${one.name()}/remove" hx-confirm="Remove this namespace? It must be empty." hx-target="next .answer">Remove ${one.name()}</button>
@endif
@endif
</div>
<div class="answer" aria-live="polite"></div>
</section>
@endfor
<section>
<h2>Create or change a namespace</h2>
<form class="fields" hx-post="/namespaces" hx-target="next .answer">
<label>Name <input name="name" required autocomplete="off" placeholder="lab"></label>
<label>Region <input name="region" autocomplete="off" placeholder="${namespaces[0].region()}"></label>
<label>Domain <input name="domain" autocomplete="off" placeholder="empty for none"></label>
<label>Storage policy <input name="storagePolicy" autocomplete="off" placeholder="${namespaces[0].storagePolicy()}"></label>
<label>Slots <input name="slots" autocomplete="off" placeholder="empty for all"></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Save the namespace", look = "main")</div>
</form>
<div class="answer" aria-live="polite"></div>
</section>
`)
