@import io.spillway.admin.ProtectionAnswer
@import io.spillway.admin.AdminClient
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.PastFolder
@param Visit visit
@param String bucket
@param PastFolder folder
@param ProtectionAnswer.Listing page
@template.layout(visit = visit, title = bucket + ": history", command = "spillway bucket history list " + Shell.quote(bucket) + " --as-of " + folder.asOf() + (folder.prefix().isEmpty() ? "" : " --prefix " + Shell.quote(folder.prefix())), content = @`
<p class="path"><a href="/protection">Protection</a> / <a href="${folder.home()}">${bucket}</a> /</p>
<div class="title"><h1 class="key">${bucket} as of ${PastFolder.formatExactTime(folder.asOf())}</h1>
<form class="deeds" hx-post="${folder.rollbackUrl(folder.prefix(), false)}" hx-target="#answer">@if(visit.hasRole("operator"))<button type="button" data-dialog="export">Export…</button>@endif@template.part.deed(visit = visit, needs = "operator", label = folder.prefix().isEmpty() ? "Restore the whole bucket…" : "Restore this folder…", look = "main")</form></div>
<div class="answer" id="answer" aria-live="polite"></div>
<div id="content" aria-live="polite"></div>
<section>
@template.protect.moment(home = folder.home(), at = folder.asOf(), prefix = folder.prefix())
<p class="path"><a href="${folder.open("")}">${bucket}/</a>@for(var step : folder.trail()) <a href="${folder.open(step)}">${PastFolder.name(step)}</a>@endfor</p>
@if(page.entries().isEmpty())
<p>${page.next() == null ? "There was nothing here at that time." : "Nothing so far; the listing continues."}</p>
@else
<table data-plain>
<thead><tr><th scope="col">Name</th><th scope="col" class="n wide">Size</th><th scope="col" class="wide">Modified</th><th scope="col">Since then</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var entry : page.entries())
!{boolean file = entry.version() != null;}
<tr><td class="key">@template.part.icon(name = file ? "file" : "folder") @if(file)${PastFolder.name(entry.key())}@else<a href="${folder.open(entry.key())}">${PastFolder.name(entry.key())}</a>@endif</td>
<td class="n wide">${file ? Words.size(entry.bytes()) : ""}</td><td class="wide">@if(entry.modified() != null)@template.part.time(at = entry.modified())@endif</td>
<td>@if(entry.changed())<span class="badge warn">Changed</span>@elseif(file)<span class="muted">Unchanged</span>@endif</td>
<td class="n">@if(visit.hasRole("operator") && file)<button class="quiet" hx-get="${folder.urlOf("preview", entry.key())}" hx-target="#content" hx-swap="innerHTML show:top" aria-label="Preview ${entry.key()}">Preview</button> <a href="${folder.urlOf("content", entry.key())}" aria-label="Download ${entry.key()}">Download</a> @endif@if(visit.hasRole("operator") && (!file || entry.changed()))<button class="quiet" hx-post="${folder.rollbackUrl(entry.key(), file)}" hx-target="#answer" aria-label="Restore ${entry.key()}">Restore…</button>@endif</td></tr>
@endfor
</tbody>
</table>
@endif
@if(page.next() != null)<p><a href="${folder.open(folder.prefix())}&after=${AdminClient.encode(page.next())}">Next page</a></p>@endif
</section>
@template.part.operatorDialog(visit = visit, id = "export", title = "Export as of this moment", action = folder.exportUrl(), label = "Plan export", look = "main", content = @`
<p class="key">Writes ${bucket}/${folder.prefix()} as it was into a folder. The bucket does not change.</p>
<label class="full">Folder on the appliance <input name="folder" required autocomplete="off" placeholder="/mnt/restored"></label>
`)
`)
