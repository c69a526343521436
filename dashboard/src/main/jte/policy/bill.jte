@import io.spillway.admin.BillAnswer
@import io.spillway.dashboard.Forecast
@import io.spillway.dashboard.Remedies
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Forecast forecast
!{var bill = forecast.bill();}
<div class="bill">
<input type="hidden" name="bill" value="${bill.simulation()}">
@if(forecast.isRunning())
<p class="muted" role="status" hx-get="/editor/bills/${bill.simulation()}" hx-trigger="load delay:500ms" hx-target="closest .bill" hx-swap="outerHTML">@if(forecast.isKnown())Estimated from a sample. Counting: ${Words.count(bill.looked())} of about ${Words.count(bill.objects(), "object")}.@else Counting: ${Words.count(bill.looked(), "object")} so far.@endif</p>
@endif
@if(bill.problem() != null)
<p class="alarm">The cost estimate ended early: ${bill.problem()}</p>
@elseif(forecast.isKnown())
<h2>Estimate for the next 12 months</h2>
@if(bill.rules().isEmpty())
<p>Nothing within a year: no rule moves or deletes any of ${Words.count(bill.objects(), "object")}. @template.part.caveats(figure = "moved", caveats = bill.caveats())@template.part.caveats(figure = "deleted", caveats = bill.caveats())</p>
@else
<dl class="stats">
<div><dt>Moved</dt><dd>${Words.size(bill.moved().bytes())}</dd><dd class="muted">${Words.count(bill.moved().objects(), "object")}</dd><dd class="muted">${forecast.describeSchedule(false)}</dd><dd class="muted">@template.part.caveats(figure = "moved", caveats = bill.caveats())</dd></div>
<div class="${bill.deleted().objects() > 0 ? "alarm" : null}"><dt>Deleted</dt><dd>${Words.size(bill.deleted().bytes())}</dd><dd class="muted">${Words.count(bill.deleted().objects(), "object")}</dd><dd class="muted">${forecast.describeSchedule(true)}</dd><dd class="muted">@template.part.caveats(figure = "deleted", caveats = bill.caveats())</dd></div>
@if(forecast.hasPrices())
<div><dt>Cost per month</dt><dd>${Words.money(bill.total().months().getLast(), bill.currency(), bill.total().complete())}</dd><dd class="muted">plus ${Words.money(bill.total().oneOff(), bill.currency(), bill.total().complete())} once</dd><dd class="muted">@template.part.caveats(figure = "cost", caveats = bill.caveats())</dd>@if(!bill.total().complete())<dd class="muted"><button type="button" class="quiet" data-prices>Enter prices</button></dd>@endif</div>
@elseif(bill.moved().objects() > 0)
<div><dt>Cost per month</dt><dd>Unknown</dd><dd class="muted"><button type="button" class="quiet" data-prices>Enter prices</button></dd></div>
@endif
</dl>
@template.part.finish(at = bill.finishes(), caveats = bill.caveats())
@template.part.weeks(forecast = forecast)
<table>
<thead><tr><th scope="col">Rule</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Once</th><th scope="col" class="n">Per month</th></tr></thead>
<tbody>
@for(var rule : bill.rules())
<tr><td>${rule.rule()}<br>@if(BillAnswer.deletes(rule.action()))<span class="badge bad">Deletes</span>@else<small>${rule.action()}</small>@endif</td><td class="n">${Words.count(rule.objects())}<br><small>${Words.size(rule.bytes())}</small></td><td class="n">${Words.formatWithCents(rule.oneOff(), rule.complete())}</td><td class="n">${Words.formatWithCents(rule.months().getLast(), rule.complete())}</td></tr>
@endfor
@for(var line : bill.upkeep())
<tr><td>${line.rule()}<br><small>${line.action()}</small></td><td class="n"><small>${Words.count(line.requests(), "request")}</small></td><td></td><td class="n">${Words.formatWithCents(line.months().getLast(), line.complete())}</td></tr>
@endfor
</tbody>
</table>
@if(bill.rules().size() > 1)<p><small>An object counts once for each rule that acts on it within the year.</small></p>@endif
@endif
@if(!bill.comparison().isEmpty())
<details><summary>Compare providers</summary>
<table>
<thead><tr><th scope="col">Target</th><th scope="col">Cheapest class</th><th scope="col" class="n">First year, ${bill.currency()}</th></tr></thead>
<tbody>
@for(var offer : bill.comparison())
<tr><td>${offer.target()}</td><td title="${offer.prices()}">${offer.place()}<br><small>reads ${offer.reads()}</small></td><td class="n">${Words.formatWithCents(offer.firstYear(), true)}</td></tr>
@endfor
</tbody>
</table>
<p><small>The whole policy with one target elsewhere, without upkeep.</small></p>
</details>
@endif
@if(!bill.warnings().isEmpty())
<h3>${Words.count(bill.warnings().size(), "warning")}</h3>
<ul>
@for(var warning : bill.warnings())
<li>${Remedies.forPage(Words.capitalize(warning))}.</li>
@endfor
</ul>
@endif
@endif
</div>
