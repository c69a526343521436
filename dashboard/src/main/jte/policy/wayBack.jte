@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.SelectionRecall.Quote
@param String policy
@param long version
@param Quote quote
@if(quote.objects() == 0)
<p>Nothing that later versions moved and version ${version} would keep local is in a target.</p>
@else
<p>Later versions have moved ${Words.size(quote.bytes())} that version ${version} would keep local.@if(quote.price().isEmpty()) The price is unknown.@endif Roll the policy back too, or it moves them again after 30 days.</p>
<p class="muted">A class with a minimum storage duration also charges for the remaining days.</p>
<button class="main" hx-post="/policies/${policy}/versions/${version}/recall" hx-target="closest .answer">Recall ${Words.count(quote.objects(), "object")}${quote.price().isEmpty() ? "" : " for " + quote.price()}</button>
@endif
