@import io.spillway.dashboard.Forecast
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
<h2>What it would move and cost</h2>
@if(bill.rules().isEmpty())
<p>Nothing within a year: no rule moves or deletes any of ${Words.count(bill.objects(), "object")}.</p>
@else
@if(bill.deleted().objects() > 0)
<p class="alarm"><strong>${Words.count(bill.deleted().objects(), "object")} (${Words.size(bill.deleted().bytes())})</strong> would be deleted within a year.</p>
@endif
<p><strong>${Words.count(bill.moved().objects(), "object")} (${Words.size(bill.moved().bytes())})</strong> move within a year@if(forecast.hasPrices()): ${Words.money(bill.total().oneOff(), bill.currency(), bill.total().complete())} once, then ${Words.money(bill.total().months().getLast(), bill.currency(), bill.total().complete())} a month@endif.</p>
@template.part.weeks(forecast = forecast)
<table>
<thead><tr><th scope="col">Rule</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Once</th><th scope="col" class="n">A month</th></tr></thead>
<tbody>
@for(var rule : bill.rules())
<tr><td>${rule.rule()}<br><small>${rule.action()}</small></td><td class="n">${Words.count(rule.objects())}<br><small>${Words.size(rule.bytes())}</small></td><td class="n">${Words.cents(rule.oneOff(), rule.complete())}</td><td class="n">${Words.cents(rule.months().getLast(), rule.complete())}</td></tr>
@endfor
</tbody>
</table>
@endif
@if(!bill.warnings().isEmpty())
<h3>${bill.warnings().size() == 1 ? "One thing to know before" : bill.warnings().size() + " things to know before"}</h3>
<ul>
@for(var warning : bill.warnings())
<li>${Words.sentence(warning)}.</li>
@endfor
</ul>
@endif
@endif
</div>
