@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.objects.Deletion
@import io.spillway.dashboard.objects.ObjectPages.Explained
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Explained object
@param Deletion deletion
@template.layout(visit = visit, title = object.placement().key(), command = "spillway object explain " + Shell.quote(object.placement().bucket() + "/" + object.placement().key()), live = true, content = @`
@template.objects.heading(visit = visit, link = object.link().withIfMatch(object.placement().etag()), deletion = deletion, price = object.price())
<section>
<h2>Location</h2>
@template.part.band(band = object.band())
<dl class="story">
<div><dt>Where</dt><dd>${object.where()}</dd></div>
<div><dt>Why</dt><dd>${object.why()}</dd></div>
<div><dt>What next</dt><dd>${object.next()}</dd></div>
</dl>
@if(object.canComeBack())
<form class="deeds" hx-post="/objects/${object.placement().bucket()}/recall" hx-target="next .answer">
<input type="hidden" name="key" value="${object.placement().key()}">
<details>
<summary>Recall this object…</summary>
<p>${Words.size(object.placement().size())} are read from ${Words.list(object.targets())}@if(object.price().isEmpty()), which its provider may charge for@else. That costs up to ${object.price()}@endif. Then rules leave the object here for 30 days.</p>
@template.part.deed(visit = visit, needs = "author", label = "Recall " + Words.size(object.placement().size()) + (object.price().isEmpty() ? "" : " for " + object.price()), look = "main")
</details>
</form>
<div class="answer" aria-live="polite"></div>
@endif
</section>
<section>
<h2>Details</h2>
<dl class="facts">
<div><dt>Size</dt><dd>${Words.size(object.placement().size())}</dd></div>
<div><dt>Modified</dt><dd>@template.part.time(at = object.placement().modified())</dd></div>
<div><dt>Account</dt><dd>${object.placement().account()}</dd></div>
<div><dt>Storage policy</dt><dd>${object.placement().storagePolicy()}</dd></div>
<div><dt>Storage class</dt><dd>${object.placement().storageClass()}</dd></div>
@if(object.placement().archived() != null)
<div><dt>Archived</dt><dd>${Words.formatEmbeddedTimes(object.placement().archived())}</dd></div>
@endif
@if(object.history().outlook() != null && object.history().outlook().protectedBy() != null)
<div><dt>Protected by</dt><dd><a href="/protection">target ${object.history().outlook().protectedBy()}</a></dd></div>
@endif
@if(object.history().outlook() != null && object.history().outlook().replicate() != null)
<div><dt>Also at</dt><dd><a href="/sites">site ${object.history().outlook().replicate()}</a></dd></div>
@endif
@if(!object.placement().tags().isEmpty())
<div><dt>Tags</dt><dd>${object.placement().tagged()}</dd></div>
@endif
@if(object.placement().lock() != null)
<div><dt>Locked</dt><dd>${Words.formatEmbeddedTimes(object.placement().lock())}</dd></div>
@endif
<div><dt>ETag</dt><dd>${object.placement().etag()}</dd></div>
<div><dt>Version</dt><dd>${object.placement().version()}</dd></div>
@if(object.history().last() != null && object.history().last().proof() != null)
<div><dt>Moved with</dt><dd>${object.history().last().proof()}</dd></div>
@endif
@if(object.history().proof() != null)
<div><dt>Last verified</dt><dd>${Words.capitalize(object.history().proof().text(Words::ago))}</dd></div>
@if(object.history().proof().failed() == null)
<div><dt>Last listed</dt><dd>${Words.capitalize(object.history().proof().listing(Words::ago))}</dd></div>
@endif
@endif
</dl>
</section>
@template.objects.versions(visit = visit, deletion = deletion, link = object.link(), versions = object.placement().versions())
@if(!object.history().expired().isEmpty())
<section>
<h2>Expired versions</h2>
@template.part.deleted(visit = visit, bucket = object.placement().bucket(), objects = object.history().expired(), keys = false)
@if(object.history().keeper() != null)
<p>Site ${object.history().keeper()} also has what was deleted last, and keeps it.</p>
@endif
</section>
@endif
@if(object.history().outlook() != null && !object.history().outlook().reasons().isEmpty())
<section>
<h2>What each rule of <a href="/policies/${object.history().outlook().policy()}">${object.history().outlook().policy()}</a> says</h2>
@for(var reason : object.history().outlook().reasons())
<h3>${reason.rule()} <span class="muted">${reason.action()}</span></h3>
<pre tabindex="0">${reason.condition()}</pre>
@endfor
</section>
@endif
`)
