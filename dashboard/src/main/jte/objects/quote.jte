@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.SelectionRecall.Quote
@param String bucket
@param Quote quote
@if(quote.objects() == 0)
<p>Everything selected is already local.</p>
@else
<p>This reads ${Words.size(quote.bytes())} from targets.@if(quote.price().isEmpty() && quote.bytes() > 0) The price is unknown.@endif Rules then leave the objects local for 30 days.</p>
<p class="muted">A class with a minimum storage duration also charges for the remaining days.</p>
<button class="main" hx-post="/objects/${AdminClient.encode(bucket)}/selection/recall" hx-include="#keys" hx-target="next .answer">Recall ${Words.count(quote.objects(), "object")}${quote.price().isEmpty() ? "" : " for " + quote.price()}</button>
<div class="answer" aria-live="polite"></div>
@endif
