@import io.spillway.admin.ProtectionAnswer
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.PastFolder
@import io.spillway.dashboard.protect.ChangeChart
@param String home
@param ProtectionAnswer bucket
@param ChangeChart chart
<section>
<div class="title"><h2>Overwrites and deletes</h2>
<nav class="segments" aria-label="Time range">
@for(String range : ChangeChart.RANGES)
<a href="${home}?range=${range}" aria-current="${range.equals(chart.range()) ? "true" : null}">${Words.capitalize(range)}</a>
@endfor
</nav></div>
<p id="changes">${chart.summary()}</p>
@if(!chart.rows().isEmpty())
!{long peak = chart.peak(); long wave = bucket.wave() == null ? -1 : chart.place(bucket.wave().before().plusMillis(1));}
<div class="plot">
<ul class="axis" aria-hidden="true"><li>${Words.count(peak)}</li><li>0</li></ul>
<svg class="weeks changes" viewbox="0 0 ${10 * ChangeChart.BARS} ${peak}" role="img" aria-labelledby="changes" preserveaspectratio="none">
@for(var bar : chart.bars())
<rect class="overwritten" x="${10 * bar.place() + 1}" width="8" y="${peak - bar.overwrites()}" height="${bar.overwrites()}" data-title="${bar.title()}"></rect>
<rect class="deleted" x="${10 * bar.place() + 1}" width="8" y="${peak - bar.overwrites() - bar.deletes()}" height="${bar.deletes()}" data-title="${bar.title()}"></rect>
@endfor
@if(wave >= 0)<line x1="${10 * wave - 2}" x2="${10 * wave - 2}" y1="0" y2="${peak}"></line>@endif
</svg>
<p class="ends"><span>${Words.formatTime(chart.from())}</span><span>now</span></p>
</div>
<ul class="legend">
<li><svg class="swatch" width="10" height="10" aria-hidden="true"><rect class="overwritten" width="10" height="10"></rect></svg> Overwrites</li>
<li><svg class="swatch" width="10" height="10" aria-hidden="true"><rect class="deleted" width="10" height="10"></rect></svg> Deletes</li>
@if(wave >= 0)<li class="key">Dashed line: the wave by ${bucket.wave().accessKey()} begins</li>@endif
<li class="muted">One bar is ${Words.count(chart.step().toMinutes(), "minute")}</li>
</ul>
<table class="stack" data-plain>
<thead><tr><th scope="col">Busiest periods</th><th scope="col">By</th><th scope="col" class="n">Overwrites</th><th scope="col" class="n">Deletes</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var row : chart.busiest())
<tr><td>From ${Words.formatTimeWithSeconds(row.first())}</td><td class="key" data-name="By">${row.accessKey()}</td><td class="n" data-name="Overwrites">${Words.count(row.overwrites())}</td><td class="n" data-name="Deletes">${Words.count(row.deletes())}</td><td class="n"><a href="${new PastFolder(home, row.first().minusMillis(1), "").open("")}">Browse before this</a></td></tr>
@endfor
</tbody>
</table>
@endif
</section>
