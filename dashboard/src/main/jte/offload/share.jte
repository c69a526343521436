@import io.spillway.dashboard.offload.OffloadView
@param OffloadView view
<label class="full">Share <select name="share" data-fills="exclude">
@for(var share : view.shares())
<option value="${share.share()}" data-value="${String.join(", ", share.exclude())}">${share.folder()} (offloaded to ${share.bucket()}/${share.prefix()})</option>
@endfor
</select></label>
