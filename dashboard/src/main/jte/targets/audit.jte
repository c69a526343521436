@import io.spillway.admin.TargetAuditAnswer
@import io.spillway.admin.WorkState
@import io.spillway.dashboard.Words
@param String name
@param TargetAuditAnswer audit
@if(audit.state() == WorkState.RUNNING)
<p class="muted" role="status" hx-get="/targets/${name}/audit" hx-trigger="load delay:1s" hx-target="this" hx-swap="outerHTML">The audit is running: ${Words.count(audit.objects())} checked so far.</p>
@else
@template.part.assessment(assessment = audit.assessment())
@if(audit.replacedBackups().objects() > 0)<p class="muted">Missing or damaged, and written again: ${Words.count(audit.replacedBackups().objects())}, such as ${audit.replacedBackups().example()}.</p>@endif
@if(audit.archived() > 0)<p class="muted">Not read, because they are in an archive class: ${Words.count(audit.archived())}.</p>@endif
@endif
