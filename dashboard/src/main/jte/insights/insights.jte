@import io.spillway.admin.WorkState
@import java.util.List
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.insights.Charts
@param Visit visit
@param Charts charts
@param List<String> buckets
!{var answer = charts.answer(); var running = answer.state() == WorkState.RUNNING;}
@template.layout(visit = visit, title = "Insights", command = "spillway bucket insights" + (charts.bucket().isEmpty() ? "" : " --bucket " + Shell.quote(charts.bucket())), content = @`
<div class="title"><h1>Insights</h1>
<form class="deeds" action="/insights">
<input name="bucket" type="search" list="bucket-names" aria-label="Bucket" placeholder="All buckets" value="${charts.bucket()}" autocomplete="off">
<datalist id="bucket-names">@for(var bucket : buckets)<option value="${bucket}"></option>@endfor</datalist>
<input type="hidden" name="by" value="${charts.measure()}"><button>Show</button>
<nav class="segments" aria-label="Bar length"><a href="/insights?by=bytes${charts.query()}" aria-current="${charts.byObjects() ? null : "true"}">Bytes</a><a href="/insights?by=objects${charts.query()}" aria-current="${charts.byObjects() ? "true" : null}">Objects</a></nav>
</form></div>
<div id="insights">
<p class="muted">@if(answer.asOf() != null)Current objects as of ${Words.formatTime(answer.asOf())}.@endif @if(answer.objects() > 0)Select a bar to write a rule for its objects, or @if(charts.bucket().isEmpty())choose a bucket to get suggested policies@else<a href="/editor/suggestions?${charts.query()}">see three suggested policies</a>@endif.@endif
@if(running)<span role="status" hx-get="/insights?by=${charts.measure()}${charts.query()}" hx-trigger="load delay:600ms" hx-select="#insights" hx-target="#insights" hx-swap="outerHTML">Scanning: ${Words.count(answer.scanned(), "object")} so far.</span>@endif</p>
@for(var problem : answer.problems())
<p class="notice bad"><strong>The scan is incomplete.</strong> ${Words.capitalize(problem)}</p>
@endfor
@if(answer.objects() > 0)
<dl class="stats">
<div><dt>${charts.bucket().isEmpty() ? "All buckets" : "Bucket " + charts.bucket()}</dt><dd>${Words.size(answer.bytes())}</dd><dd class="muted">${Words.count(answer.objects(), "object")}</dd></div>
@for(var share : charts.totals())
<div><dt>@template.part.swatch(places = charts.places(), target = share.target()) ${Charts.name(share)}</dt><dd>${Words.size(share.bytes())}</dd><dd class="muted">${Words.count(share.objects(), "object")}</dd></div>
@endfor
</dl>
<div class="histograms">
@for(var chart : answer.charts())
<section class="histogram" id="${chart.dimension()}">
<div class="title"><h2>${Charts.title(chart)}</h2><p>${Charts.caption(chart)}</p></div>
<div class="histogram-head" aria-hidden="true"><small class="n">Bytes</small><small class="n">Objects</small></div>
@for(var bar : chart.bars())
@if(bar.objects() == 0)
<div class="histogram-row muted"><span>${bar.label()}</span><span class="histogram-bar"></span><span class="n">–</span><span class="n">0<span class="unseen"> objects</span></span></div>
@else
<a class="histogram-row" id="bar-${Charts.id(bar)}" href="/editor?bar=${Charts.id(bar)}${charts.query()}" title="${Charts.describeByLocation(bar)}"><span class="key">${bar.label()}</span>
<span class="histogram-bar"><svg aria-hidden="true">@for(var segment : charts.segments(chart, bar))<rect x="${segment.x()}" width="${segment.width()}" height="100%" class="${charts.places().cssClass(segment.target())}" fill="${charts.places().stripePatternUrl(segment.target())}"></rect>@endfor</svg><span>Write a rule for these</span></span>
<b class="n">${Words.size(bar.bytes())}</b> <span class="n">${Words.count(bar.objects())}<span class="unseen"> objects</span></span></a>
@endif
@endfor
</section>
@endfor
</div>
@elseif(!running && answer.problems().isEmpty())
<section class="empty">@template.part.icon(name = "insights")
<h2>No objects yet</h2>
<p>Upload or import data to see it by age, idle time, size, type and prefix.</p>
<a class="button main" href="/transfers">Import data</a>
</section>
@endif
</div>
`)
