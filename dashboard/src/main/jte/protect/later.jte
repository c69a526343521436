@import io.spillway.admin.LaterWritesAnswer
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.ProtectionPages
@param Visit visit
@param String bucket
@param LaterWritesAnswer page
!{var home = ProtectionPages.link(visit, bucket);}
@template.layout(visit = visit, title = bucket + ": later writes", command = "spillway bucket later-writes list " + Shell.quote(bucket), content = @`
<p class="path"><a href="/protection">Protection</a> / <a class="key" href="${home}">${bucket}</a> /</p>
<h1>Later writes</h1>
@if(page.writes().isEmpty())
<p>No write is set aside.</p>
@else
<p>A restore returned this bucket to its recovery point. These changes arrived later, but without an earlier write. They stay aside until you decide.</p>
<div class="deeds"><button data-dialog="take">Take them…</button> <button class="danger" data-dialog="discard">Discard them…</button></div>
@template.part.operatorDialog(visit = visit, id = "take", title = "Take the later writes", action = home + "/later-writes/take", label = "Take them", look = "main", content = @`
<p>The bucket will have writes without earlier ones that were lost. That can damage a backup repository. Deletes are not repeated.</p>
<label class="check"><input type="checkbox" name="replace" value="yes"> Also replace what clients have written since the restore</label>
`)
@template.part.operatorDialog(visit = visit, id = "discard", title = "Discard the later writes", action = home + "/later-writes/discard", label = "Discard permanently", look = "main danger", content = @`
<p>All later writes of this bucket are destroyed, except locked ones.</p>
`)
<table data-plain>
<thead><tr><th scope="col">Key</th><th scope="col">Change</th><th scope="col">Time</th><th scope="col" class="n">Size</th></tr></thead>
<tbody>
@for(var write : page.writes())
<tr><td class="key">${write.key()}</td><td>${write.kind() == LaterWritesAnswer.Kind.CONFLICT ? "written, and changed since the restore" : write.kind().toString()}</td><td>${Words.formatTimeWithSeconds(write.time())}</td><td class="n">${write.bytes() == 0 ? "" : Words.size(write.bytes())}</td></tr>
@endfor
</tbody>
</table>
@if(page.next() != null)<p><a href="${home}/later-writes?after=${page.next()}">Next page</a></p>@endif
@endif
`)
