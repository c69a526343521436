@import io.spillway.admin.ActivityAnswer
@import io.spillway.cluster.api.text.Plural
@import io.spillway.cluster.api.text.PrintableWriter
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@import io.spillway.dashboard.offload.SurveyPage
@param SurveyPage page
!{var survey = page.survey(); var scenario = survey.suggestedScenario(); var quote = page.cheapestQuote();}
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>File server survey</title>
<style>
body { max-width: 1040px; margin: 40px auto; padding: 0 16px; color: #161b22; background: #fff;
  font: 14px/1.5 system-ui, sans-serif; print-color-adjust: exact }
h1 { margin: 0; font-size: 26px } h2 { margin: 28px 0 8px; font-size: 16px }
p, aside, dd, .chart th { overflow-wrap: anywhere }
aside { margin: 12px 0; padding: 10px 16px; border-left: 4px solid #b87400; background: #fdf5e6 }
dl { display: grid; grid-template-columns: repeat(auto-fit, minmax(160px, 1fr)); gap: 12px }
dl div { padding: 14px 16px; border-radius: 8px; background: #f1f3f6 }
dd { margin: 0 } dt + dd { font-size: 26px; font-weight: 600 } dt, dd + dd, thead, li { color: #576170 }
section { overflow-x: auto; break-inside: avoid } table { width: 100%; border-collapse: collapse }
th, td { padding: 5px 0; border-bottom: 1px solid #e2e5ea } th { font-weight: 400; text-align: left }
td { padding-left: 12px; text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums }
.charts { display: grid; gap: 0 40px;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr)) }
.chart:last-child:nth-child(odd) { grid-column: 1 / -1 } .chart th, .bar { width: 30% }
.bar { text-align: left } i { display: inline-block; width: 12px; height: 12px; background: #b9c1cd }
i.cold { background: #2f74e0 }
</style>
<main>
<h1>File server survey</h1>
<p>${PrintableWriter.line(page.summary())}</p>
@for(var warning : survey.warnings())<aside>${PrintableWriter.line(warning)}</aside>@endfor
<dl>
<div><dt>Space freed</dt><dd>${Words.size(scenario.freedBytes())}</dd><dd>${Plural.count(scenario.files(), "file")}</dd></div>
<div><dt>First-year bill</dt><dd>${Words.money(quote.firstYear(), quote.currency(), quote.complete())}</dd>
<dd>${PrintableWriter.line(quote.location())}</dd></div>
@if(quote.saving() != null)
<div><dt>First-year saving</dt><dd>${Words.money(quote.saving(), quote.currency(), quote.complete())}</dd>
<dd>after the bill and one download</dd></div>
@endif
<div><dt>Getting all back</dt><dd>${Words.money(quote.recall(), quote.currency(), quote.complete())}</dd><dd>once, from there</dd></div>
<div><dt>Upload</dt><dd>${ActivityAnswer.time(scenario.uploadSeconds())}</dd><dd>${Words.size(scenario.bytes())}</dd></div>
</dl>
<p><i class="cold"></i> cold &emsp; <i></i> stays on the file server</p>
<div class="charts">
@for(var chart : survey.breakdowns().entrySet())
<section class="chart"><h2>${chart.getKey()}</h2>
<table><thead><tr><td></td><td></td><td>Size</td><td>Cold</td></tr></thead><tbody>
@for(var group : chart.getValue())
!{var cold = OffloadView.barWidth(group.coldBytes(), chart.getValue());}
!{var rest = OffloadView.barWidth(group.bytes() - group.coldBytes(), chart.getValue());}
<tr><th>${PrintableWriter.line(group.name())}</th>
<td class="bar"><i class="cold" style="width:${cold}"></i><i style="width:${rest}"></i></td>
<td>${Words.size(group.bytes())}</td><td>${Words.size(group.coldBytes())}</td></tr>
@endfor
</tbody></table></section>
@endfor
</div>
<section><h2>What an offload would free</h2>
@template.offload.surveyTable(rows = page.scenarios(), textColumns = 1)
</section>
<section><h2>What it would cost, in ${scenario.quotes().getFirst().currency()}</h2>
@template.offload.surveyTable(rows = page.prices(), textColumns = 2)
</section>
<h2>Basis</h2>
<ul>
<li>Spillway read the share's metadata on ${survey.asOf().toString().substring(0, 10)}. A file is idle while nobody reads or changes it.</li>
@for(var note : survey.notes())<li>${PrintableWriter.line(note)}</li>@endfor
</ul>
</main>
</html>
