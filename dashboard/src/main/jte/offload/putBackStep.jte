@import io.spillway.cluster.api.name.NamespaceName
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param OffloadView view
<p>Return a file or a folder to its place on the share, with its times and permissions. A file that is there already is
never overwritten. The ledger lists what was freed from
@for(var share : view.shares())
<a href="/offload/ledger?bucket=${OffloadView.encode(NamespaceName.local(share.bucket()))}&amp;path=${OffloadView.encode(share.prefix())}">${share.folder()}</a>${share == view.shares().getLast() ? "." : ","}
@endfor
</p>
<form class="fields setup" method="post" hx-post="/offload/put-backs" hx-target="#answer">
@template.offload.share(view = view)
<label class="full">File or folder <input name="path" required autocomplete="off" placeholder="projects/2019/">
<small>The path starts at the root of the share. A single dot means the whole share.</small></label>
<label class="full check"><input type="checkbox" name="all"> Also return missing files that were not freed, such as those that
    somebody has deleted</label>
  <div>@template.part.deed(visit = visit, needs = "operator", label = "Put back", look = "main")</div>
</form>
<div class="answer" id="answer" aria-live="polite"></div>
