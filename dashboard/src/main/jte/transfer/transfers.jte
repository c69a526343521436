@import java.util.List
@import io.spillway.admin.TransferAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param List<TransferAnswer> jobs
@param String form
@param String folders
!{var allow = "spillway node folder add " + (form.equals("export") ? "--export " : "") + "DIR";}
@template.layout(visit = visit, title = "Import and export", command = "spillway job list", content = @`
<h1>Import and export</h1>
<p class="muted">Imported objects keep their age, so policies apply to them at once. You review a plan before anything is copied.</p>
<div id="now" hx-get="/transfers?refresh" hx-trigger="every 10s" hx-select="#now" hx-swap="outerHTML">
@if(!jobs.isEmpty())
<section>
<h2>Transfers</h2>
<table>
<thead><tr><th scope="col">From and to</th><th scope="col" class="wide">Created</th><th scope="col">State</th><th scope="col" class="n">Objects</th></tr></thead>
<tbody>
@for(var job : jobs)
<tr><td class="key"><a href="/transfers/${job.transfer()}">${job.source()}</a><br><small>${job.kind()} to ${job.destination()}</small></td><td class="wide">@template.part.time(at = java.time.Instant.parse(job.created()))</td><td>@template.transfer.state(job = job)</td><td class="n">${Words.count(job.progress().done().objects())} of ${Words.count(job.plan().objects())}</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
</div>
<section>
<h2>New transfer</h2>
<nav class="tabs" aria-label="Transfer type"><ul>
<li><a href="/transfers?form=folder" aria-current="${form.equals("folder") ? "page" : null}">Import a share or folder</a></li>
<li><a href="/transfers?form=s3" aria-current="${form.equals("s3") ? "page" : null}">Import an S3 bucket</a></li>
<li><a href="/transfers?form=export" aria-current="${form.equals("export") ? "page" : null}">Export to a folder</a></li>
</ul></nav>
<form class="fields setup" method="post" hx-post="/transfers/${form.equals("export") ? "export" : "import"}" hx-target="next .answer">
@if(form.equals("s3"))
<label>Source <input name="source" required autocomplete="off" placeholder="s3://old-bucket"></label>
<label>Endpoint <input name="endpoint" type="url" autocomplete="off" placeholder="empty for AWS"></label>
<label>Region <input name="region" autocomplete="off" placeholder="us-east-1"></label>
<label>Access key ID <input name="aws_access_key_id" autocomplete="off" placeholder="empty for a public bucket"></label>
<label>Secret access key <input name="aws_secret_access_key" type="password" autocomplete="new-password"></label>
<label>Private CA <textarea name="sourceCa" rows="1" placeholder="PEM"></textarea></label>
@else
@if(folders.isEmpty())
<p class="notice warn">No folder is allowed yet. Run <code>${allow}</code> on each node. It takes effect at once.</p>
@endif
<label class="full">Folder on the appliance <input name="${form.equals("export") ? "folder" : "source"}" required autocomplete="off" placeholder="/mnt/share">@if(!folders.isEmpty())<small class="key">Allowed: ${folders}. For more, run <code>${allow}</code> on each node.</small>@endif</label>
@endif
<label>${form.equals("export") ? "Source" : "Destination"} bucket <input name="bucket" required autocomplete="off" placeholder="archive"></label>
<label>${form.equals("export") ? "Source" : "Destination"} prefix <input name="prefix" autocomplete="off" placeholder="empty for none"></label>
<details><summary>Options</summary><div class="fields">
@if(form.equals("export"))<label>As of <input name="asOf" autocomplete="off" placeholder="now, or yesterday 18:00"></label>
<label class="check"><input type="checkbox" name="keepFolderMode" value="yes"> Leave the folder's permissions as they are</label>@endif
<label>Rate limit per second <input name="rate" autocomplete="off" placeholder="none, or 50MB"></label>
<label>Exclude <input name="exclude" autocomplete="off" placeholder=".snapshot, *.tmp"></label>
<label class="check"><input type="checkbox" name="overwrite" value="yes"> Overwrite newer data</label>
<label class="check"><input type="checkbox" name="checksum" value="yes"> ${form.equals("s3") ? "Download twice what cannot be verified" : "Compare checksums"}</label>
@if(form.equals("s3"))<label class="check"><input type="checkbox" name="opaqueEtags" value="yes"> Opaque ETags: the source's are not MD5s</label>@endif
@if(!form.equals("export"))<label class="check"><input type="checkbox" name="retainFromMtime" value="yes"> Count default retention from the modification time</label>@endif
@if(form.equals("folder"))<label class="check"><input type="checkbox" name="allFolders" value="yes"> Keep attributes of all folders</label>@endif
</div></details>
<div>@template.part.deed(visit = visit, needs = "operator", label = form.equals("export") ? "Plan export" : "Plan import", look = "main")</div>
</form>
<div class="answer" aria-live="polite"></div>
</section>
`)
