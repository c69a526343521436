@import io.spillway.admin.SalvageAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param SalvageAnswer[] salvages
@template.layout(visit = visit, title = "Salvage", command = "spillway bucket salvage", content = @`
<div class="title"><h1>Salvage</h1><div class="deeds"><button data-dialog="discard">Discard a lost bucket</button><button class="main" data-dialog="start">Salvage a bucket</button></div></div>
<p>If no node has a bucket's metadata intact, an <a href="/alerts">alert</a> names the bucket. A salvage copies what its newest backup, packs and chunks hold into a new bucket.</p>
<div id="now" hx-get="/nodes/salvage?refresh" hx-trigger="every 5s" hx-select="#now" hx-swap="outerHTML">
@for(var one : salvages)
<section class="thing">
<div class="title"><h2>${one.bucket()}${one.into() == null ? "" : " into " + one.into()}</h2><span class="badge ${one.problem() != null ? "bad" : one.findings().isEmpty() ? "" : "warn"}">${Words.capitalize(one.state().label())}</span></div>
@if(one.problem() != null)
<p class="notice bad">${Words.capitalize(one.problem())}</p>
@endif
<dl class="facts">
@for(var count : one.counts().entrySet())
<div><dt>${Words.capitalize(count.getKey())}</dt><dd>${Words.count(count.getValue())}</dd></div>
@endfor
</dl>
@for(var finding : one.findings())
<div><code>${finding}</code></div>
@endfor
@for(var unknown : one.unknown())
<p>${unknown}</p>
@endfor
<p class="muted">Full report: <code>${one.report()}</code></p>
</section>
@else
<p class="muted">No bucket has been salvaged.</p>
@endfor
</div>
@template.part.operatorDialog(visit = visit, id = "start", title = "Salvage a bucket", action = "/nodes/salvage", label = "Start or resume", content = @`
<p>Tiered objects are downloaded, which your provider may bill. Keep clients from writing to the new bucket until the salvage is done.</p>
<label>Lost bucket <input name="bucket" required autocomplete="off"></label>
<label>New bucket <input name="into" autocomplete="off" placeholder="NAME-salvaged"></label>
<label class="full check"><input type="checkbox" name="force"> Skip nodes and targets that do not answer, and give up a damaged database that still opens</label>
`)
@template.part.operatorDialog(visit = visit, id = "discard", title = "Discard a lost bucket", action = "/nodes/salvage/discard", label = "Delete permanently", look = "danger", content = @`
<p class="notice warn">This deletes all chunks, packs and backups of the lost bucket, and frees its name. Check the salvaged bucket first.</p>
<label class="full">Type the name of the lost bucket <input name="bucket" required autocomplete="off"></label>
<label class="full check"><input type="checkbox" name="force"> Also delete data that has not been salvaged</label>
`)
`)
