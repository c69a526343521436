@import java.util.List
@import io.spillway.admin.TransferAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param List<TransferAnswer> jobs
@template.layout(visit = visit, title = "Import and export", command = "spillway transfers list", content = @`
<h1>Import and export</h1>
<div id="now" hx-get="/transfers?refresh" hx-trigger="every 10s" hx-select="#now" hx-swap="outerHTML">
@if(jobs.isEmpty())
<p>Nothing has been imported or exported yet. Imported objects keep their age, so policies apply to them at once.</p>
@else
<table>
<thead><tr><th scope="col">From and to</th><th scope="col" class="wide">Created</th><th scope="col">State</th><th scope="col" class="n">Objects</th></tr></thead>
<tbody>
@for(var job : jobs)
<tr><td class="key"><a href="/transfers/${job.transfer()}">${job.source()}</a><br><small>${job.kind()} to ${job.destination()}</small></td><td class="wide">@template.part.time(at = java.time.Instant.parse(job.created()))</td><td>${job.state()}@if(job.problems() > 0), <span class="alarm">${Words.count(job.problems(), "problem")}</span>@endif</td><td class="n">${Words.count(job.progress().done().objects())} of ${Words.count(job.plan().objects())}</td></tr>
@endfor
</tbody>
</table>
@endif
</div>
<section>
<h2>Import a folder</h2>
<form class="fields" hx-post="/transfers/import" hx-target="next .answer" hx-disabled-elt="find button">
<label>Folder <input name="source" required autocomplete="off" placeholder="/mnt/share"></label>
@template.part.transferfields()
<label class="check"><input type="checkbox" name="allFolders" value="yes"> Keep attributes of all folders</label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Plan the folder import", look = "main")</div>
</form>
<p class="muted"><small>The setting <code>import.folders</code> must allow the folder. Nothing is copied until you have seen the plan.</small></p>
<div class="answer" aria-live="polite"></div>
</section>
<section>
<h2>Import from S3</h2>
<form class="fields" hx-post="/transfers/import" hx-target="next .answer" hx-disabled-elt="find button">
<label>Source <input name="source" required autocomplete="off" placeholder="s3://old-bucket"></label>
<label>Endpoint <input name="endpoint" type="url" autocomplete="off" placeholder="none for AWS"></label>
<label>Region <input name="region" autocomplete="off" placeholder="us-east-1"></label>
<label>Access key <input name="aws_access_key_id" required autocomplete="off"></label>
<label>Secret key <input name="aws_secret_access_key" type="password" required autocomplete="new-password"></label>
<label>Private CA <textarea name="sourceCa" rows="1" placeholder="none, or PEM"></textarea></label>
@template.part.transferfields(files = false)
<div>@template.part.deed(visit = visit, needs = "operator", label = "Plan the S3 import")</div>
</form>
<div class="answer" aria-live="polite"></div>
</section>
<section>
<h2>Export to a folder</h2>
<form class="fields" hx-post="/transfers/export" hx-target="next .answer" hx-disabled-elt="find button">
<label>Folder <input name="folder" required autocomplete="off" placeholder="/mnt/restored"></label>
@template.part.transferfields(side = "Source")
<div>@template.part.deed(visit = visit, needs = "operator", label = "Plan the export")</div>
</form>
<p class="muted"><small>The setting <code>export.folders</code> must allow the folder.</small></p>
<div class="answer" aria-live="polite"></div>
</section>
`)
