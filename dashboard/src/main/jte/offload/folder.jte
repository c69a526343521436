@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param OffloadView view
@param String name
@if(view.allowed().imports().isEmpty())
<p class="notice warn">No folder is allowed yet. Mount the share, and run <code>spillway node folder add DIR</code>
on each node.</p>
@endif
<label class="full">Share, as mounted on the appliance
<input name="${name}" required autocomplete="off" placeholder="/mnt/share" value="${view.proposedFolder()}">
@if(!view.allowed().imports().isEmpty())<small class="key">Allowed: ${Words.list(view.allowed().imports())}</small>@endif
</label>
<label>Bucket for the cold files <input name="bucket" required autocomplete="off" value="${view.proposedBucket()}"></label>
<label>Exclude <input name="exclude" autocomplete="off" placeholder="none, or *.tmp, /scratch"
value="${view.proposedExcludes()}"></label>
