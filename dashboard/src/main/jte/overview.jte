@import io.spillway.admin.PolicyAnswer
@import io.spillway.admin.StatusAnswer
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Forecast
@import io.spillway.dashboard.OverviewPage.Overview
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import java.time.Duration
@import java.util.List
@param Visit visit
@param Overview overview
@param Forecast forecast
!{var history = overview.history(); var cost = history.cost(); var held = overview.held(); long used = overview.capacity() - overview.free();}
@template.layout(visit = visit, title = "Overview", command = "spillway status; spillway cluster stats --range " + history.range(), content = @`
<div id="now" hx-get="/?refresh&range=${history.range()}" hx-trigger="news throttle:5s, every 10s" hx-select="#now" hx-select-oob="#forecast,#rest" hx-swap="outerHTML" hx-inherit="hx-select hx-select-oob hx-swap">
<h1>Overview</h1>
<p id="health" class="notice ${!overview.troubles().isEmpty() ? "bad" : overview.isEmpty() ? "" : "good"}"><strong>${overview.headline()}</strong> <span class="muted">${overview.checked()}</span></p>
@template.part.alarms(alarms = overview.troubles())
@for(var paused : overview.status().paused())
<p class="notice warn"><strong>Paused:</strong> ${paused.what()}, since @template.part.time(at = paused.since()). ${StatusAnswer.Paused.EFFECT}</p>
@endfor
@if(overview.status().swift() != null)
<p class="muted">Swift clients log in at <code>${overview.status().swift()}</code> with an access key.</p>
@endif
@if(!overview.steps().isEmpty())
<section>
<h2>Set up tiering</h2>
<ol class="checklist">
@for(var step : overview.steps())
<li class="${step.done() ? "good" : ""}"><a href="${step.link()}">${step.label()}</a> @if(step.done())<span class="badge good">Done</span>@endif<small>${step.hint()}</small></li>
@endfor
</ol>
@if(overview.isEmpty())
<details><summary>Connect an S3 client</summary>
<pre class="command" tabindex="0">export AWS_SHARED_CREDENTIALS_FILE=${Shell.quote(overview.status().dataDirectory() + "/credentials")} AWS_REGION=us-east-1
aws --endpoint-url ${Shell.quote(overview.status().s3())} s3 mb s3://photos
aws --endpoint-url ${Shell.quote(overview.status().s3())} s3 cp holiday.jpg s3://photos/</pre>
</details>
@endif
</section>
@endif
<dl class="stats">
<div><dt>Stored</dt><dd>${Words.size(held.bytes())}</dd><dd class="muted" id="objects">${held.objects()}</dd></div>
<div><dt>Free on local disks</dt><dd>${Words.size(overview.free())}</dd><dd class="muted">${Words.percent(used, overview.capacity())} of ${Words.size(overview.capacity())} used <progress class="${used > overview.capacity() * 0.9 ? "bad" : ""}" value="${used}" max="${overview.capacity()}" aria-label="Used disk space"></progress></dd></div>
<div><dt>Cost this month</dt>
@if(cost == null)
<dd class="muted">${overview.status().targets().isEmpty() ? "None" : "Unknown"}</dd><dd class="muted">@if(overview.status().targets().isEmpty())There is no target.@else <button type="button" class="quiet" data-prices>Enter prices</button>@endif</dd>
@else
<dd>${Words.money(cost.thisMonth(), cost.currency(), cost.complete())}</dd><dd class="muted">Projected for storage; ${Words.money(cost.soFar(), cost.currency(), cost.complete())} since @template.part.time(at = cost.since())</dd>
@endif
</div>
@if(cost != null && cost.monthlySaving() != null)
<div><dt>${cost.monthlySaving() < 0 ? "Extra cost" : "Saving"} per month</dt><dd>${Words.money(Math.abs(cost.monthlySaving()), cost.currency(), true)}</dd><dd class="muted">Against keeping tiered data on local disks</dd></div>
@elseif(cost != null)
<div><dt>Saving per month</dt><dd class="muted">Unknown</dd><dd class="muted">@if(cost.complete())Set <code>prices.disks</code> to compare with local disks.@else<button type="button" class="quiet" data-prices>Enter prices</button>@endif</dd></div>
@endif
<div><dt>Replication lag</dt>
@if(history.lagSeconds() != null)
!{boolean late = history.lagSeconds() > history.rpoSeconds();}
<dd>${Words.duration(Duration.ofMillis(Math.round(history.lagSeconds() * 1000)))}</dd><dd><span class="badge ${late ? "bad" : "good"}">${late ? "Over" : "Within"} the RPO of ${Words.duration(Duration.ofSeconds(history.rpoSeconds()))}</span></dd>
@else
<dd class="muted">${history.paired() ? "Unknown" : "Off"}</dd><dd><a href="/sites">${history.paired() ? "The secondary is incomplete" : "Add a second site"}</a></dd>
@endif
</div>
</dl>
@if(!overview.isEmpty())
<section>
<div class="title"><h2>Where the data is</h2><p><a href="/insights">By age, size and type</a></p></div>
@if(held.parts().isEmpty())
<p class="muted">The objects in targets are still being counted.</p>
@else
@template.part.band(band = overview.places().band(held.parts()))
!{long both = overview.status().targets().stream().mapToLong(target -> StatusAnswer.orZero(target.releasing())).sum();}
@if(both > 0)
<p><small>Objects count as local until their local copy is released, after <code>tier.release-grace</code> or the rule's <code>keep.local</code>. Waiting for that: ${Words.count(both, "completed move")}.</small></p>
@endif
@endif
</section>
@endif
!{var protection = overview.status().protection();}
@if(protection == null || !protection.buckets().isEmpty() || !overview.isEmpty())
<section id="protection">
<div class="title"><h2>If this site were lost now</h2><p>@if(protection != null)Checked at ${Words.formatTimeWithSeconds(protection.checked())}. @endif<a href="/protection">${protection == null || protection.more() == 0 ? "Protection" : Words.count(protection.more()) + " more"}</a></p></div>
@if(protection == null)
<p class="muted">The buckets are still being checked.</p>
@else
@if(!protection.buckets().isEmpty())@template.protect.table(visit = visit, buckets = protection.buckets(), plain = true)@endif
@if(protection.unprotected() > 0)<p>${protection.exposed()}</p>@endif
@endif
</section>
@endif
<div class="title history"><h2>History</h2>
<nav class="segments" aria-label="Time range">
@for(String range : List.of("hour", "day", "month", "year"))
<a id="range-${range}" href="/?range=${range}" hx-get="/?range=${range}" hx-target="#now" hx-replace-url="true" hx-sync="#now:replace" aria-current="${range.equals(history.range()) ? "true" : null}">${Words.capitalize(range)}</a>
@endfor
</nav></div>
<div class="charts">
@for(var chart : overview.charts())
@template.part.chart(chart = chart)
@endfor
</div>
</div>
@if(!overview.isEmpty())
@template.part.forecast(forecast = forecast)
@else
<div id="forecast"></div>
@endif
<div id="rest" class="columns">
@if(!overview.buckets().isEmpty())
<section>
<div class="title"><h2>Largest buckets</h2><p><a href="/objects">All buckets</a></p></div>
<table data-plain>
<thead><tr><th scope="col">Bucket</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Size</th></tr></thead>
<tbody>
@for(var bucket : overview.largest())
<tr><td class="key"><a href="/objects/${bucket.usage().bucket()}">${bucket.usage().bucket()}</a></td><td class="n">${Words.count(bucket.usage().objects())}</td><td class="n">${Words.size(bucket.bytes())}</td></tr>
@endfor
</tbody>
</table>
</section>
<section>
<div class="title"><h2>Next policy runs</h2><p><a href="/work">All activity</a></p></div>
@if(overview.policies().isEmpty())
<p>No policy yet: nothing moves by itself. <a href="/editor">Write the first one</a></p>
@else
<table data-plain>
<thead><tr><th scope="col">Policy</th><th scope="col">Runs next</th><th scope="col">State</th></tr></thead>
<tbody>
@for(var policy : overview.next())
<tr><td class="key"><a href="/policies/${policy.policy()}">${policy.policy()}</a></td><td>@if(policy.state() == PolicyAnswer.State.PAUSED)when resumed@else@template.part.time(at = policy.next())@endif</td><td><span class="badge ${policy.state() == PolicyAnswer.State.IN_FORCE ? "good" : "warn"}">${Words.capitalize(policy.state().toString())}</span></td></tr>
@endfor
</tbody>
</table>
@endif
</section>
@endif
</div>
`)
