@import io.spillway.dashboard.offload.OffloadView
@param OffloadView view
<label class="full">Share <select name="share">
@for(var share : view.shares())
<option value="${share.share()}">${share.folder()} (offloaded to ${share.bucket()}/${share.prefix()})</option>
@endfor
</select></label>
