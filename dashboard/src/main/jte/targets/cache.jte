@import io.spillway.admin.CacheAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param CacheAnswer cache
<section>
<h2>Read cache</h2>
@if(cache.capacityBytes() == 0)
<p>The cache is off: <code>tier.cache-size</code> is 0B, or the data directory's disk has less than 1 GiB free.</p>
@else
<p>It holds ${Words.size(cache.bytes())} of ${Words.size(cache.capacityBytes())}. Repeated reads from it pay no egress.</p>
@endif
@if(cache.silentNodes() > 0)<p class="notice warn">${Words.count(cache.silentNodes(), "node")} did not answer.</p>@endif
@for(var reads : cache.targets())
<dl class="stats">
<div><dt>Read from ${reads.target()}</dt><dd>${Words.size(reads.missBytes())}</dd><dd class="muted">${Words.count(reads.misses(), "read")} since the start</dd></div>
<div><dt>Read from the cache</dt><dd>${Words.size(reads.hitBytes())}</dd><dd class="muted">${Words.count(reads.hits(), "hit")}</dd></div>
@if(reads.saved() != null)<div><dt>Saved</dt><dd>${Words.money(reads.saved(), reads.currency(), true)}</dd><dd class="muted">before free allowances</dd></div>@endif
</dl>
@endfor
@if(cache.bytes() > 0)<form hx-post="/cache/clear" hx-target="#cache" hx-confirm="Empty the read cache? The next reads pay egress again.">@template.part.deed(visit = visit, needs = "operator", label = "Empty the cache")</form>@endif
</section>
