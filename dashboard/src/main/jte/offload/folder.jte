@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param OffloadView view
@param String name
@if(view.allowed().imports().isEmpty())
<p class="notice">No folder is allowed yet. Name an <code>smb://</code> address, or mount the share and run <code>spillway node folder add DIR</code>
on each node.</p>
@endif
<label class="full">Share, as an SMB address or as mounted on the appliance
<input name="${name}" required autocomplete="off" placeholder="smb://server/share, or /mnt/share" value="${view.proposedFolder()}">
@if(!view.allowed().imports().isEmpty())<small class="key">Allowed: ${Words.list(view.allowed().imports())}</small>@endif
</label>
<label>SMB user <input name="username" autocomplete="off" placeholder="as stored, or DOMAIN\name"></label>
<label>SMB password <input name="password" type="password" autocomplete="new-password"></label>
<label>Bucket for the cold files <input name="bucket" required autocomplete="off" value="${view.proposedBucket()}"></label>
<label>Exclude <input name="exclude" autocomplete="off" placeholder="such as *.tmp, /scratch"
value="${view.proposedExcludes()}"></label>
