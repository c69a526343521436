@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.UsagePage
@import io.spillway.dashboard.UsagePage.Usage
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Usage usage
!{var all = usage.all();}
@template.layout(visit = visit, title = "Usage", command = "spillway bucket usage", live = true, content = @`
<h1>Usage</h1>
<section>
<div class="title"><h2>Where the data is</h2><p>${Words.size(all.bytes())} in ${all.objects()}</p></div>
@if(all.parts().isEmpty())
<p class="muted">The objects in targets are still being counted.</p>
@else
@template.part.band(band = usage.places().band(all.parts()))
@endif
</section>
<section>
<h2>Accounts</h2>
<table class="stack">
<thead><tr><th scope="col">Account</th><th scope="col" class="n">Buckets</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Noncurrent versions</th><th scope="col" class="n">Open uploads</th><th scope="col" class="n">Size</th><th scope="col">Where</th><th scope="col">Quota</th></tr></thead>
<tbody>
@for(var account : usage.limits())
!{var held = usage.of(account);}
<tr><td>${account.account()}</td><td class="n" data-name="Buckets">${Words.count(account.buckets().has())}</td><td class="n" data-name="Objects">${Words.count(held.usage().objects())}</td><td class="n" data-name="Noncurrent versions">${Words.count(held.usage().oldVersions())}</td><td class="n" data-name="Open uploads">${Words.count(account.uploads().has())}</td><td class="n" data-name="Size">${Words.size(held.bytes())}</td><td data-name="Where">@template.part.places(places = usage.places(), parts = held.parts())</td><td data-name="Quota">@template.part.may(limits = UsagePage.describeQuota(account))</td></tr>
@endfor
</tbody>
</table>
@if(visit.hasRole("operator"))
<details class="more">
<summary>Change the quotas of an account</summary>
<form class="fields" hx-post="/usage/account" hx-target="next .answer" hx-disabled-elt="find button">
<label>Account <select name="account">@for(var account : usage.limits())<option>${account.account()}</option>@endfor</select></label>
<label>Size <input name="bytes" autocomplete="off" placeholder="unchanged, or 5 TiB"></label>
<label>Objects <input name="objects" autocomplete="off" placeholder="unchanged"></label>
<label>Buckets <input name="buckets" autocomplete="off" placeholder="unchanged"></label>
<label>Open uploads <input name="uploads" autocomplete="off" placeholder="unchanged"></label>
<div><button class="main">Set quotas</button> <small>Write <code>none</code> for no limit, <code>default</code> for the configured value.</small></div>
</form>
<div class="answer" aria-live="polite"></div>
</details>
@endif
</section>
<section>
<h2>Buckets</h2>
@if(usage.page().buckets().isEmpty())
<p>There is no bucket yet.</p>
@else
<table class="stack">
<thead><tr><th scope="col">Bucket</th><th scope="col">Account</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Noncurrent versions</th><th scope="col" class="n">Size</th><th scope="col">Where</th><th scope="col">Quota</th></tr></thead>
<tbody>
@for(var bucket : usage.page().buckets())
!{var held = usage.of(bucket);}
<tr><td><a href="/objects/${bucket.bucket()}">${bucket.bucket()}</a></td><td data-name="Account">${bucket.account()}</td><td class="n" data-name="Objects">${Words.count(held.usage().objects())}</td><td class="n" data-name="Noncurrent versions">${Words.count(held.usage().oldVersions())}</td><td class="n" data-name="Size">${Words.size(held.bytes())}</td><td data-name="Where">@template.part.places(places = usage.places(), parts = held.parts())</td><td data-name="Quota">@if(bucket.problem() == null)@template.part.may(limits = UsagePage.describeQuota(bucket))@else<span class="alarm">Not readable: ${bucket.problem()}</span>@endif</td></tr>
@endfor
</tbody>
</table>
@if(usage.page().next() != null)
<p><a href="/usage?after=${AdminClient.encode(usage.page().next())}">More buckets</a></p>
@endif
@if(visit.hasRole("operator"))
<details class="more">
<summary>Change the quotas of a bucket</summary>
<form class="fields" hx-post="/usage/bucket" hx-target="next .answer" hx-disabled-elt="find button">
<label>Bucket <select name="bucket">@for(var bucket : usage.page().buckets())<option>${bucket.bucket()}</option>@endfor</select></label>
<label>Size <input name="bytes" autocomplete="off" placeholder="unchanged, or 500 GiB"></label>
<label>Objects <input name="objects" autocomplete="off" placeholder="unchanged"></label>
<div><button class="main">Set quotas</button> <small>Write <code>none</code> for no limit.</small></div>
</form>
<div class="answer" aria-live="polite"></div>
</details>
@endif
@endif
</section>
<section>
<h2>Recount</h2>
<p>These figures are updated with each write, and are about a second old. Noncurrent versions include delete markers. Quotas count noncurrent versions and the parts of open uploads too.</p>
<form class="deeds" hx-post="/usage/recount" hx-target="next .answer" hx-disabled-elt="find button">
@template.part.deed(visit = visit, needs = "operator", label = "Recount all objects")
</form>
<div class="answer" aria-live="polite"></div>
</section>
`)
