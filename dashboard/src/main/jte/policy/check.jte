@import io.spillway.admin.CheckAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param CheckAnswer check
@if(check.accepted())
<p class="notice good"><strong>The policy is valid.</strong> @if(check.rules().isEmpty())It protects, and has no rules.@else${Words.count(check.rules().size(), "rule")}: ${Words.list(check.rules())}.@endif</p>
@if(visit.hasRole("author"))
<span hx-post="/editor/bill" hx-include="closest form" hx-trigger="load delay:400ms" hx-target="#bill"></span>
<span hx-post="/editor/plan" hx-include="closest form" hx-trigger="load delay:700ms" hx-target="#plan"></span>
@else
<p class="muted">Planning needs the author role. Your role is ${visit.role()}.</p>
@endif
@else
<p class="notice bad"><strong>${check.problems().size() == 1 ? "1 error." : check.problems().size() + " errors."}</strong></p>
@endif
@if(!check.problems().isEmpty())
<ul class="findings">
@for(var finding : check.problems())
<li>@if(finding.line() > 0)<button type="button" class="quiet" data-line="${finding.line()}" data-column="${finding.column()}">Line ${finding.line()}</button> @endif${Words.capitalize(finding.message())}@if(!finding.remedy().isEmpty()). ${Words.capitalize(finding.remedy())}@endif</li>
@endfor
</ul>
@endif
