@import io.spillway.dashboard.Forecast
@import io.spillway.dashboard.Words
@param Forecast forecast
<div id="forecast">
@if(forecast.bill().problem() != null)
<section><h2>What moves next</h2>
<p class="alarm">No forecast: ${forecast.bill().problem()}</p></section>
@elseif(!forecast.isKnown())
<section><h2>What moves next</h2>
<p class="muted" role="status" hx-get="/forecast" hx-trigger="load delay:1s" hx-target="#forecast" hx-swap="outerHTML">Scanning objects: ${Words.count(forecast.bill().looked())} so far.</p></section>
@else
<section>
<div class="title"><h2>What moves next</h2><p>as of @template.part.time(at = forecast.bill().from())@if(forecast.isRunning()), estimated@endif</p></div>
<p>${forecast.sentence()} ${forecast.room()} @template.part.caveats(figure = "moved", caveats = forecast.bill().caveats())@template.part.caveats(figure = "deleted", caveats = forecast.bill().caveats())</p>
@template.part.finish(at = forecast.bill().finishes(), caveats = forecast.bill().caveats())
@if(!forecast.movesNothing())
@template.part.weeks(forecast = forecast)
@endif
@if(!forecast.bill().targets().isEmpty() || !forecast.movesNothing())
<h3>What it costs</h3>
@if(forecast.hasPrices())
<p>${forecast.costs()} @template.part.caveats(figure = "cost", caveats = forecast.bill().caveats())</p>
<p><small>Prices: ${Words.list(forecast.bill().prices())}, without tax.</small></p>
@else
<p>No prices are known for these targets, so there is no estimate. <button type="button" class="quiet" data-prices>Enter prices</button></p>
@endif
@endif
</section>
@endif
</div>
