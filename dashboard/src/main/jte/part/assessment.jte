@import io.spillway.dashboard.Remedies
@import io.spillway.admin.AssessmentAnswer
@import io.spillway.dashboard.Words
@param AssessmentAnswer assessment
@param String acceptPath = ""
@param String question = "Accept this loss? The copy then counts as complete without it."
@if(assessment != null)
<div class="notice ${assessment.holds() ? "good" : "bad"}">
<p>${Words.capitalize(assessment.headline())}.</p>
!{var shown = new java.util.HashSet<String>();}
@for(var check : assessment.checks())
@if(check.state() != AssessmentAnswer.State.PASSED && (shown.add(check.reason()) || check.acceptable()))
<p><strong>${Words.capitalize(check.state().name().toLowerCase(java.util.Locale.ROOT))}:</strong> ${check.reason() == null ? null : Remedies.forPage(check.reason())}
@if(check.acceptable() && check.state() == AssessmentAnswer.State.FAILED && !acceptPath.isEmpty())<button hx-post="${acceptPath}/${check.check()}" hx-target="#answer" hx-confirm="${question}">Accept this loss<span class="unseen"> ${check.check()}</span></button>@endif</p>
@elseif(check.checked() != null && check.total() != null && check.checked() < check.total())
<p><strong>Sampled:</strong> ${check.title()} (${Words.count(check.checked())} of ${Words.count(check.total())})</p>
@endif
@endfor
</div>
@endif
