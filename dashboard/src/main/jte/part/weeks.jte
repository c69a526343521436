@import io.spillway.dashboard.Forecast
@import io.spillway.dashboard.Words
@param Forecast forecast
<div class="plot">
<ol class="axis" aria-hidden="true"><li>${Words.size(forecast.scale())}</li><li>${Words.size(forecast.scale() / 2)}</li><li>0</li></ol>
<svg class="weeks" role="img" aria-label="${forecast.sentence()}">
<line x2="100%" y1="0.5" y2="0.5"></line><line x2="100%" y1="50%" y2="50%"></line>
@for(var bar : forecast.bars())
@for(var box : bar.boxes())
<rect x="${bar.x()}" width="${bar.width()}" y="${box.y()}" height="${box.height()}" class="${(box.deleted() ? "deleted" : forecast.places().cssClass(box.target())) + (box.expected() ? " expected" : "")}" fill="${box.deleted() ? null : forecast.places().stripePatternUrl(box.target())}"><title>${box.words()}</title></rect>
@endfor
@if(bar.torn())
<rect x="${bar.x()}" width="${bar.width()}" y="24" height="5" class="tear"></rect>
@endif
@endfor
</svg>
<ol class="months"><li>now</li>
@for(var month : forecast.months())
<li>to ${month.until()}@if(forecast.hasPrices())<br><b>${month.cost()}</b> a month@endif</li>
@endfor
</ol>
</div>
@if(forecast.bars().getFirst().torn())<p><small>The first bar is cut short: <b>${Words.size(forecast.dueNow())}</b> are due now.</small></p>@endif
<ul class="legend">
@for(String name : forecast.names())
<li>@template.part.swatch(places = forecast.places(), target = name.isEmpty() ? null : name) ${name.isEmpty() ? "recalled" : "to " + name}</li>
@endfor
@if(forecast.deletes())
<li><svg class="swatch" width="10" height="10" aria-hidden="true" focusable="false"><rect width="10" height="10" class="deleted"></rect></svg> deleted</li>
@endif
@if(forecast.expectsMore())
<li><svg class="swatch" width="10" height="10" aria-hidden="true" focusable="false"><rect width="10" height="10" class="place-0 expected"></rect></svg> expected from new data</li>
@endif
</ul>
<details>
<summary>Week by week</summary>
<table>
<thead><tr><th scope="col">When</th><th scope="col">Rule</th><th scope="col">What</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Size</th><th scope="col" class="n">Expected</th></tr></thead>
<tbody>
@for(var week : forecast.bill().weeks())
<tr><td>${forecast.describeWeek(week)}</td><td>${week.rule()}</td><td>${Forecast.describeOutcome(week)}</td><td class="n">${Words.count(week.objects())}</td><td class="n">${Words.size(week.bytes())}</td><td class="n">${week.expected() == 0 ? "" : Words.size(week.expected())}</td></tr>
@endfor
</tbody>
</table>
<p class="muted">Reading an object resets its idle time and postpones its move.</p>
</details>
