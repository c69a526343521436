@import io.spillway.admin.StatusAnswer
@import io.spillway.admin.WorkState
@import io.spillway.admin.BillAnswer
@import io.spillway.admin.PlanAnswer
@import io.spillway.dashboard.policy.EditorPage
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param PlanAnswer plan
@param String price
<div class="plan">
<input type="hidden" name="plan" value="${plan.plan()}">
@if(plan.state() == WorkState.RUNNING)
<%-- The bill may not have arrived yet, and htmx reports a selector without any match as an error. --%>
<p role="status" hx-get="/editor/plans/${plan.plan()}" hx-include="[name=plan], [name=bill]" hx-trigger="load delay:400ms" hx-target="closest .plan" hx-swap="outerHTML">Planning: ${Words.count(plan.looked(), "object")} so far.</p>
@elseif(plan.problem() != null)
<p class="alarm">The plan ended early: ${plan.problem()}</p>
@elseif(plan.next() != null && plan.next().equals(plan.version()))
<p>This text is already active, as version ${plan.version().toString()}.</p>
@else
<h2>${plan.next() == null ? "If you remove it" : "If you apply this"}</h2>
<ul>
@if(plan.next() != null && plan.version() != null)
<li>It replaces version ${plan.version().toString()} of ${plan.policy()}</li>
@endif
@for(var rule : plan.rules())
@if(rule.holds().objects() > 0)
<li>Rule "${rule.rule()}" holds ${Words.count(rule.holds().objects(), "object")}, ${Words.size(rule.holds().bytes())}</li>
@endif
@if(rule.now().objects() + rule.soon().objects() > 0)
<li>Rule "${rule.rule()}" @if(BillAnswer.deletes(rule.action()))<strong class="alarm">deletes</strong>@elseif(rule.locks())<strong class="alarm">locks</strong>@else<strong>moves</strong>@endif @if(rule.now().objects() > 0)${Words.count(rule.now().objects(), "object")} (${Words.size(rule.now().bytes())}) ${BillAnswer.deletes(rule.action()) && StatusAnswer.orZero(plan.deletionsHeld()) > 0 ? "that are due now, except those that have to wait" : "at the next run"}${rule.soon().objects() > 0 ? ", and another " : ""}@endif@if(rule.soon().objects() > 0)${Words.count(rule.soon().objects(), "object")} (${Words.size(rule.soon().bytes())}) within 30 days@endif@if(rule.time() != null). Moving what is due takes ${rule.time().toString()}@endif</li>
@endif
@if(rule.waiting() != null && rule.waiting().objects() > 0)
<li>Rule "${rule.rule()}" has ${Words.count(rule.waiting().objects(), "object")} (${Words.size(rule.waiting().bytes())}) <strong>waiting for the budget</strong></li>
@endif
@endfor
@for(var caveat : plan.caveats())
@if(!caveat.figure().equals("finish"))
<li class="muted">${Words.capitalize(caveat.text())}.</li>
@endif
@endfor
@if(!plan.gained().isEmpty())
<li>It gains ${Words.count(plan.gained().size(), "bucket")}: ${Words.list(plan.gained().subList(0, Math.min(5, plan.gained().size())))}</li>
@endif
@if(!plan.lost().isEmpty())
<li><strong>It no longer applies to</strong> ${Words.count(plan.lost().size(), "bucket")}: ${Words.list(plan.lost().subList(0, Math.min(5, plan.lost().size())))}</li>
@endif
@if(plan.holdsEnding().objects() > 0)
<li><strong>Holds end</strong> of ${Words.count(plan.holdsEnding().objects(), "object")}, ${Words.size(plan.holdsEnding().bytes())}</li>
@endif
@if(plan.movesEnding().objects() > 0)
<li>${Words.count(plan.movesEnding().objects(), "move")} in progress will be cancelled</li>
@endif
@for(var warning : plan.warnings())
<li>${Words.capitalize(warning)}.</li>
@endfor
@for(var problem : plan.problems())
<li class="alarm">${problem}</li>
@endfor
</ul>
@template.part.finish(at = plan.finishes(), caveats = plan.caveats())
@if(!plan.examples().isEmpty())
<details>
<summary>Sample objects</summary>
<ul>
@for(var example : plan.examples())
<li class="key">${example.bucket()}/${example.key()} <small>${Words.size(example.bytes())}: ${example.what()}</small></li>
@endfor
</ul>
</details>
@endif
<p><button type="button" class="${EditorPage.confirmationPrompt(plan) != null || plan.next() == null ? "main danger" : "main"}" hx-confirm="${EditorPage.confirmationPrompt(plan)}" hx-post="/editor/plans/${plan.plan()}/apply${plan.irreversible().isPresent() ? "?confirmRetention=true" : ""}" hx-target="next .answer" hx-disabled-elt="this">${EditorPage.applyLabel(plan, price)}</button></p>
<div class="answer"></div>
@endif
</div>
