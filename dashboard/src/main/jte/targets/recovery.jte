@import io.spillway.dashboard.Visit
@param Visit visit
@template.layout(visit = visit, title = "Recovery key", command = "spillway key recovery check", content = @`
<p class="path"><a href="/targets">Targets</a> /</p>
<h1>Recovery key</h1>
<p class="muted">You need this key to restore encrypted objects from a target. It is shown once, when you add the first encrypted target or create one below.</p>
<div class="setup">
<section id="recovery" aria-live="polite">@template.targets.recoveryKey(visit = visit)</section>
<section>
<h2>No key, or lost it?</h2>
<p>The old key stops working when you confirm a new one. No object data is rewritten.</p>
<form hx-post="/targets/recovery-key/rotate" hx-target="#recovery" hx-confirm="Create a new recovery key?">@template.part.deed(visit = visit, needs = "operator", label = "Create new key")</form>
</section>
</div>
`)
