@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Forecast
@import io.spillway.dashboard.OverviewPage.Overview
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Overview overview
@param Forecast forecast
@template.layout(visit = visit, title = "Overview", command = "spillway status", content = @`
<div id="now" hx-get="/?refresh" hx-trigger="news, every 60s" hx-select="#now" hx-select-oob="#rest" hx-swap="outerHTML">
<h1>${overview.headline()}</h1>
@if(overview.isEmpty() && overview.troubles().isEmpty())
<p>Put the first object, with any S3 client:</p>
<pre class="command" tabindex="0">export AWS_SHARED_CREDENTIALS_FILE=${Shell.quote(overview.status().dataDirectory() + "/credentials")} AWS_REGION=us-east-1
aws --endpoint-url ${Shell.quote(overview.status().s3())} s3 mb s3://photos
aws --endpoint-url ${Shell.quote(overview.status().s3())} s3 cp holiday.jpg s3://photos/</pre>
@else
<p class="muted">${overview.checked()}</p>
@endif
@if(!overview.troubles().isEmpty())
<ul class="alarms">
@for(var trouble : overview.troubles())
<li><strong>${Words.sentence(trouble.subject())}</strong> ${trouble.message()}. <span class="muted">Since @template.part.time(at = trouble.since())${trouble.times() > 1 ? ", " + Words.count(trouble.times()) + " times" : ""}</span></li>
@endfor
</ul>
@endif
@for(var paused : overview.status().paused())
<p>Paused since @template.part.time(at = paused.since()): <strong>${paused.what()}</strong>. Nothing moves or expires by it.</p>
@endfor
@if(!overview.isEmpty())
<section>
<div class="title"><h2>Where the data is</h2><p>${Words.size(overview.bytes())} in ${Words.count(overview.objects(), "object")}</p></div>
@template.part.band(band = overview.band())
@if(overview.status().counted() == null)
<p class="muted">The objects in targets are still being counted.</p>
@endif
</section>
@endif
</div>
@if(!overview.isEmpty())
@template.part.forecast(forecast = forecast)
@endif
<div id="rest">
<div class="columns">
<section>
<h2>Disks</h2>
<p>${Words.percent(overview.capacity() - overview.free(), overview.capacity())} full, ${Words.size(overview.free())} free.</p>
<table>
<thead><tr><th scope="col">Disk</th><th scope="col" class="n">Free</th><th scope="col" class="n">Of</th><th scope="col">State</th></tr></thead>
<tbody>
@for(var volume : overview.status().volumes())
<tr><td title="${volume.volume()}">${volume.volume().substring(0, Math.min(8, volume.volume().length()))}</td><td class="n">${Words.size(volume.freeBytes())}</td><td class="n">${Words.size(volume.capacityBytes())}</td><td>${volume.state()}</td></tr>
@endfor
</tbody>
</table>
</section>
<section>
<h2>Next runs</h2>
@if(overview.policies().isEmpty())
<p>No policy yet: nothing moves by itself. <a href="/editor">Write the first one</a></p>
@else
<table>
<thead><tr><th scope="col">Policy</th><th scope="col">Runs next</th><th scope="col">State</th></tr></thead>
<tbody>
@for(var policy : overview.next())
<tr><td><a href="/policies/${policy.policy()}">${policy.policy()}</a></td><td>@template.part.time(at = policy.next())</td><td>${policy.state()}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
</div>
@if(!overview.largest().isEmpty())
<section>
<div class="title"><h2>Buckets</h2><p><a href="/objects">All ${Words.count(overview.buckets().buckets().size(), "bucket")}</a></p></div>
<table>
<thead><tr><th scope="col">Bucket</th><th scope="col" class="wide">Account</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Size</th></tr></thead>
<tbody>
@for(var bucket : overview.largest())
<tr><td><a href="/objects/${bucket.bucket()}">${bucket.bucket()}</a></td><td class="wide">${bucket.account()}</td><td class="n">${Words.count(bucket.objects())}</td><td class="n">${Words.size(bucket.bytes())}</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
</div>
`)
