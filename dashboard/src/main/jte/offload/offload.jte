@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param OffloadView view
!{var saving = view.saving(); var priced = saving.unpricedBuckets().isEmpty();}
@template.layout(visit = visit, title = "Offload", command = view.step().command(), live = true, content = @`
<div class="title"><h1>Offload a file server</h1>
<form class="deeds" action="/offload"><input type="hidden" name="step" value="${view.step().parameter()}">
<label>File server price, ${saving.currency()} per TiB-month
<input name="localCost" type="number" min="0" max="999999" step="0.01" required value="${view.localCost()}"></label>
<button>Recalculate</button></form></div>
<dl class="stats">
<div><dt>Space freed</dt><dd id="freed">${Words.size(saving.bytes())}</dd>
<dd class="muted">${Words.count(saving.files(), "file")} deleted from shares</dd></div>
<div><dt>In quarantine</dt><dd>${Words.size(view.quarantinedBytes())}</dd>
<dd class="muted">still takes space on the shares</dd></div>
<div><dt>Saved per year${priced ? "" : ", at most"}</dt>
<dd id="saved">${view.money(saving.yearlyLocalCost() - saving.yearlyTargetCost())}</dd>
<dd class="muted">${view.money(saving.yearlyLocalCost())} at the assumed price above,
less ${view.money(saving.yearlyTargetCost())} of storage in targets</dd></div>
</dl>
@if(!priced)
<p class="notice warn">No price in ${saving.currency()} is known for the target of ${Words.list(saving.unpricedBuckets())},
so its storage is not subtracted. Enter it under <a href="/targets">Targets</a>.</p>
@endif
<section>
<nav class="tabs" aria-label="Steps"><ul>
@for(var step : OffloadView.Step.values())
<li><a href="/offload?step=${step.parameter()}&amp;localCost=${view.localCost()}"
aria-current="${step == view.step() ? "page" : null}">${step.title()}</a></li>
@endfor
</ul></nav>
@if(view.step() == OffloadView.Step.SURVEY)
@template.offload.surveyStep(visit = visit, view = view)
@elseif(view.step() == OffloadView.Step.OFFLOAD)
@template.offload.offloadStep(visit = visit, view = view)
@elseif(view.shares().isEmpty())
<p>No share was offloaded yet. <a href="/offload?step=offload">Offload one first.</a></p>
@elseif(view.step() == OffloadView.Step.FREE)
@template.offload.freeStep(visit = visit, view = view)
@else
@template.offload.putBackStep(visit = visit, view = view)
@endif
</section>
`)
