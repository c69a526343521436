@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param OffloadView view
<p>Copy the files that the bucket's <a href="/policies">policy</a> would tier straight to its
<a href="/targets">target</a>. A survey suggests such a policy. You review a plan first, and the share is not changed.</p>
<form class="fields setup" method="post" hx-post="/offload/shares" hx-target="#answer">
@template.offload.folder(view = view, name = "source")
<label>Prefix in the bucket <input name="prefix" autocomplete="off" placeholder="empty for none"></label>
<label>Repeat every <input name="every" autocomplete="off" placeholder="optional, such as 7d"></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Plan offload", look = "main")</div>
</form>
<div class="answer" id="answer" aria-live="polite"></div>
@if(!view.shares().isEmpty())
<section><h2>Offloaded shares</h2>
<table>
<thead><tr><th scope="col">Share</th><th scope="col">Last offload</th><th scope="col">Schedule</th></tr></thead>
<tbody>
@for(var share : view.shares())
<tr><td class="key"><a href="/transfers/${share.last().transfer()}">${share.folder()}</a><br>
<small>to ${share.bucket()}/${share.prefix()}</small></td>
<td>@template.transfer.state(job = share.last()) ${Words.formatEmbeddedTimes(share.last().created())}</td>
<td>@if(share.every() == null)none@else every ${share.every()}
@if(visit.hasRole("operator"))
<button class="quiet" hx-post="/offload/shares/${share.share()}/unschedule" hx-target="#answer">Stop repeating</button>
@endif
@endif</td></tr>
@endfor
</tbody>
</table></section>
@endif
