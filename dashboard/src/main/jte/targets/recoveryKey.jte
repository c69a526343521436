@import io.spillway.dashboard.Visit
@param Visit visit
@param String key = null
@if(key != null)
<h2>Save the recovery key</h2>
<p><strong>It is shown only once.</strong> If this appliance is lost, its encrypted objects and backups cannot be read without the key. Keep it on paper or in a vault, away from this site. Local copies stay and offloads wait until you confirm it.</p>
<p class="secret warn"><code class="recovery-key">${key}</code></p>
@endif
<form class="fields" method="post" hx-post="/targets/recovery-key" hx-target="next .answer">
<label class="full">Enter the key from your saved copy <input name="key" required autocomplete="off" spellcheck="false"></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Confirm key", look = "main")</div>
</form>
<div class="answer" aria-live="polite"></div>
