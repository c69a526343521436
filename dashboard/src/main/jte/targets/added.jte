@import io.spillway.admin.TargetAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param TargetAnswer target
<p class="notice good"><strong>Target ${target.name()} was added:</strong> ${target.where()}. Encryption is ${target.encryption()}.</p>
@if(target.recoveryKey() != null)
<section id="recovery">@template.targets.recoveryKey(visit = visit, key = target.recoveryKey())</section>
@endif
<section>
<h2>Probe</h2>
<div hx-post="/targets/${target.name()}/probe" hx-trigger="load"><p class="muted">Writing, reading and deleting a test object…</p></div>
</section>
<div class="deeds next-steps"><a class="button main" href="/transfers">Import data</a><a class="button" href="/policies">Choose a policy</a><a class="button" href="/targets">Show targets</a></div>
